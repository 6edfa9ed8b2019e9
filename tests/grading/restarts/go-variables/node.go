package main

var lives int

type Server struct{}

func (s *Server) OnStart(context *Context, disk []Value) {
	lives++
	context.Note("life %d", lives)
}

func (s *Server) OnMessage(context *Context, from string, message Value) {}

func (s *Server) OnTimer(context *Context, timer Value) {}

func main() {
	Run(func() Node { return &Server{} })
}
