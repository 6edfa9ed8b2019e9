#include "messages.hpp"

#include <string>
#include <variant>
#include <vector>

int lives = 0;

struct Server {
  using Message = std::variant<ClientRequest>;
  using Timer = std::variant<std::monostate>;
  using Record = std::variant<std::monostate>;

  void on_start(dsys::Context& context, const std::vector<Record>& /*disk*/) {
    context.note("life ", ++lives);
  }
  void on_message(dsys::Context& /*context*/, const std::string& /*from*/,
                  const Message& /*message*/) {}
  void on_timer(dsys::Context& /*context*/, const Timer& /*timer*/) {}
};

int main() {
  return dsys::run<Server>();
}
