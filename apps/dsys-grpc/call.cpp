#include "apps/dsys-grpc/call.hpp"

#include "common/formats/json.hpp"

#include <fmt/format.h>
#include <grpcpp/grpcpp.h>
#include <payments.grpc.pb.h>

#include <charconv>
#include <chrono>
#include <memory>
#include <mutex>
#include <set>
#include <stdexcept>
#include <thread>

namespace dsys::rpc {
namespace {

using Clock = std::chrono::system_clock;  // gRPC's deadlines are on it

constexpr Duration connect_timeout = 30s;
constexpr Duration work_step = 2ms;

std::string name_of(const grpc::Status& status) {
  switch (status.error_code()) {
    case grpc::OK:
      return "OK";
    case grpc::CANCELLED:
      return "CANCELLED";
    case grpc::DEADLINE_EXCEEDED:
      return "DEADLINE_EXCEEDED";
    case grpc::UNAVAILABLE:
      return "UNAVAILABLE";
    default:
      return fmt::format("status {}", static_cast<int>(status.error_code()));
  }
}

unsigned attempts_before(const grpc::ServerContext& context) {
  unsigned number = 0;
  const auto header = context.client_metadata().find("grpc-previous-rpc-attempts");
  if (header != context.client_metadata().end()) {
    std::from_chars(header->second.begin(), header->second.end(), number);
  }
  return number;
}

class Payments final : public shop::Payments::Service {
 public:
  explicit Payments(const Plan& plan) : plan_(plan) {}

  grpc::Status Charge(grpc::ServerContext* context, const shop::ChargeRequest* request,
                      shop::ChargeReply* /*reply*/) override {
    const std::scoped_lock lock(mutex_);
    const auto now = Clock::now();
    const std::string& key = request->idempotency_key();
    const bool is_new = key.empty() || keys_.insert(key).second;
    grpc::Status status = work(*context);
    attempts_.push_back({.number = attempts_before(*context) + 1,
                         .at = now.time_since_epoch(),
                         .left = context->deadline() - now,
                         .has_charged = is_new,
                         .status = name_of(status)});
    return status;
  }

  std::vector<Attempt> attempts_since(Clock::time_point begin) {
    const std::scoped_lock lock(mutex_);
    std::vector<Attempt> all = attempts_;
    for (Attempt& one : all) one.at -= begin.time_since_epoch();
    return all;
  }

 private:
  // gRPC does not stop a handler whose caller has left: it must ask.
  grpc::Status work(const grpc::ServerContext& context) const {
    for (const auto end = Clock::now() + plan_.work; Clock::now() < end;) {
      std::this_thread::sleep_for(work_step);
      if (context.IsCancelled()) return grpc::Status::CANCELLED;
    }
    if (attempts_.size() < plan_.failures) return {grpc::UNAVAILABLE, "failed after the charge"};
    return grpc::Status::OK;
  }

  const Plan& plan_;
  std::mutex mutex_;
  std::set<std::string> keys_;
  std::vector<Attempt> attempts_;
};

// Connected already, so that the deadline is spent on attempts.
std::shared_ptr<grpc::Channel> channel_to(int port, const Plan& plan) {
  grpc::ChannelArguments arguments;
  arguments.SetServiceConfigJSON(service_config(plan).dump());
  arguments.SetInt(GRPC_ARG_ENABLE_HTTP_PROXY, 0);
  auto channel = grpc::CreateCustomChannel(fmt::format("ipv4:127.0.0.1:{}", port),
                                           grpc::InsecureChannelCredentials(), arguments);
  if (channel->WaitForConnected(Clock::now() + connect_timeout)) return channel;
  throw std::runtime_error(fmt::format("cannot reach its own server at 127.0.0.1:{}", port));
}

}  // namespace

unsigned Outcome::charges() const {
  unsigned count = 0;
  for (const Attempt& one : attempts) count += one.has_charged ? 1 : 0;
  return count;
}

std::string library_version() {
  return grpc::Version();
}

Json service_config(const Plan& plan) {
  if (plan.attempts == 1) return Json::object();  // a policy must allow two at least
  const Json service = {{"service", "shop.Payments"}};
  const Json policy = {{"maxAttempts", plan.attempts},
                       {"retryableStatusCodes", Json::array({"UNAVAILABLE"})},
                       {"initialBackoff", "0.01s"},
                       {"maxBackoff", "0.1s"},
                       {"backoffMultiplier", 2}};
  const Json method = {{"name", Json::array({service})}, {"retryPolicy", policy}};
  return {{"methodConfig", Json::array({method})}};
}

Outcome charge(const Plan& plan) {
  Payments payments(plan);
  int port = 0;
  grpc::ServerBuilder builder;
  builder.AddListeningPort("127.0.0.1:0", grpc::InsecureServerCredentials(), &port);
  builder.AddChannelArgument(GRPC_ARG_ALLOW_REUSEPORT, 0);
  const auto server = builder.RegisterService(&payments).BuildAndStart();
  if (server == nullptr) throw std::runtime_error("cannot listen on 127.0.0.1");

  const auto stub = shop::Payments::NewStub(channel_to(port, plan));
  shop::ChargeRequest request;
  request.set_idempotency_key(plan.key);
  shop::ChargeReply reply;
  grpc::ClientContext context;
  const auto begin = Clock::now();
  context.set_deadline(begin + plan.deadline);
  const grpc::Status status = stub->Charge(&context, request, &reply);
  const Duration took = Clock::now() - begin;

  server->Shutdown(Clock::now());  // it waits for the handler of the last attempt
  return {payments.attempts_since(begin), name_of(status), took};
}

}  // namespace dsys::rpc
