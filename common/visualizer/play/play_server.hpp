// Serves one page to a browser on this machine: on 127.0.0.1, at a port that is free. A request
// that names another host, or that a page of another origin makes, is refused.
#pragma once

#include <functional>
#include <string>

namespace dsys::visualizer {

struct Routes {
  std::function<std::string()> page;                         // GET /
  std::function<std::string(const std::string& body)> post;  // POST /play: gives JSON
  std::function<bool()> is_done;
};

// Calls `announce` with the address, then serves until the site is done or Ctrl-C is pressed.
// Throws UsageError if nothing can listen.
void serve(const Routes& routes, const std::function<void(const std::string& address)>& announce);

}  // namespace dsys::visualizer
