#include "common/properties/checker_support.hpp"

#include "common/core/encode.hpp"

namespace dsys::properties {

void NodeSet::encode_to(std::string& out) const {
  encode(out, nodes_);
}

void NodeSet::rename(const Renaming& names) {
  dsys::rename(nodes_, names);
}

void Stability::observe(const Event& event) {
  if (is_crash(event)) {
    up_.erase(event.node);
  } else if (is_boot(event)) {
    up_.insert(event.node);
    members_.insert(event.node);
  } else if (event.kind == EventKind::lose) {
    members_.insert(event.node);  // perhaps one who takes no part, yet is counted on
    return;
  } else if (event.kind != EventKind::fault) {
    return;
  }
  since_ = event.time;
  if (event.kind == EventKind::fault) {  // also tells of each crash and restart
    connected_ = event.connected_servers;
    links_are_whole_ = event.clients_connected;
  } else if (event.kind == EventKind::start) {
    connected_ = up_with('n');
  }
}

void Stability::encode_to(std::string& out) const {
  members_.encode_to(out);
  up_.encode_to(out);
  encode(out, connected_);
  encode(out, links_are_whole_);
  encode(out, since_);
}

void Stability::rename(const Renaming& names) {
  members_.rename(names);
  up_.rename(names);
}

}  // namespace dsys::properties
