package main

type Server struct{ lives int }

func (s *Server) OnStart(context *Context, disk []Value) {
	s.lives++
	context.Note("life %d", s.lives)
}

func (s *Server) OnMessage(context *Context, from string, message Value) {}

func (s *Server) OnTimer(context *Context, timer Value) {}

func main() {
	Run(func() Node { return &Server{} })
}
