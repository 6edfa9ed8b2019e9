#include "problems/service/environment/database.hpp"

namespace dsys::service {

void Database::handle(ServiceContext& context, NodeId from, const Booking& message) {
  const Call& call = message.call;
  const bool is_new = !knows_keys || call.key.empty() || keys.insert(call.key).second;
  if (is_new) {
    context.emit(Charged{call.request});
  } else {
    context.note("knows the key of request {}: takes no money this time", call.request);
  }
  context.send(from, message);
}

}  // namespace dsys::service
