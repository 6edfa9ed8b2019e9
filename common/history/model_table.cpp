// The table of the models.
#include "common/core/error.hpp"
#include "common/core/suggestion.hpp"
#include "common/history/checker.hpp"
#include "common/history/counting/counting_checker.hpp"

#include <fmt/format.h>

#include <span>
#include <string_view>
#include <vector>

namespace dsys::history {
namespace {

const std::vector<HistoryModel> models{
    {.name = "register",
     .summary = "read, write",
     .operations = {"read", "write"},
     .checker = object_checker},
    {.name = "cas-register",
     .summary = "read, write, cas with a value of [OLD,NEW]",
     .operations = {"read", "write", "cas"},
     .checker = object_checker},
    {.name = "kv",
     .summary = "a map: read or get, write or put, append, cas, delete",
     .operations = {"read", "get", "write", "put", "cas", "append", "delete"},
     .checker = object_checker,
     .other_name = "lin-kv",
     .needs_key = true},
    {.name = "lock",
     .summary = "acquire or lock, release or unlock; only the holder releases",
     .operations = {"acquire", "lock", "release", "unlock"},
     .checker = object_checker},
    {.name = "mutex",
     .summary = "the same, but anybody may release it, as in Knossos",
     .operations = {"acquire", "lock", "release", "unlock"},
     .checker = object_checker},
    {.name = "semaphore",
     .summary = "acquire, release; --initial says how many permits there are",
     .operations = {"acquire", "release"},
     .checker = object_checker},
    {.name = "queue",
     .summary = "enqueue, dequeue; first in, first out; null if it is empty",
     .operations = {"enqueue", "dequeue"},
     .checker = object_checker},
    {.name = "unordered-queue",
     .summary = "the same, in any order",
     .operations = {"enqueue", "dequeue"},
     .checker = bag_checker},
    {.name = "total-queue",
     .summary = "enqueue, dequeue, drain; all comes out, perhaps again",
     .operations = {"enqueue", "dequeue", "drain"},
     .checker = queue_checker,
     .needs_invocations = false},
    {.name = "set",
     .summary = "add, read; the last read has all that was added",
     .operations = {"add", "broadcast", "read"},
     .checker = set_checker,
     .reads_sets = true},
    {.name = "set-full",
     .summary = "the same; also tells whether reads were stale",
     .operations = {"add", "broadcast", "read"},
     .checker = set_checker,
     .other_name = "g-set",
     .reads_sets = true},
    {.name = "broadcast",
     .summary = "broadcast, read; judged as set-full",
     .operations = {"broadcast", "add", "read"},
     .checker = set_checker,
     .reads_sets = true},
    {.name = "counter",
     .summary = "add, read; no read is stale; with final reads as pn-counter",
     .operations = {"add", "read"},
     .checker = counter_checker,
     .has_free_values = false},
    {.name = "pn-counter",
     .summary = "add, read; the final reads have all that was added",
     .operations = {"add", "read"},
     .checker = counter_checker,
     .needs_invocations = false,
     .has_free_values = false},
    {.name = "g-counter",
     .summary = "the same, and nothing is subtracted",
     .operations = {"add", "read"},
     .checker = counter_checker,
     .needs_invocations = false,
     .has_free_values = false},
    {.name = "bank",
     .summary = "transfer, read; the balances add up, and none is negative",
     .operations = {"read", "transfer"},
     .checker = bank_checker,
     .needs_invocations = false,
     .has_free_values = false},
    {.name = "unique-ids",
     .summary = "generate; no value is given twice",
     .operations = {"generate"},
     .checker = unique_checker,
     .needs_invocations = false},
    {.name = "kafka",
     .summary = "send, poll, assign; logs lose, skip and reorder nothing",
     .operations = {"send", "poll", "txn", "assign", "subscribe", "crash", "commit_offsets",
                    "commit-offsets", "list_committed_offsets", "list-committed-offsets",
                    "debug-topic-partitions"},
     .checker = kafka_checker,
     .needs_invocations = false,
     .has_free_values = false},
    {.name = "list-append",
     .summary = R"(txn: a list of ["append",KEY,VALUE] and ["r",KEY,LIST])",
     .operations = {"txn", "read", "write", "append"},
     .checker = transaction_checker,
     .other_name = "txn-list-append",
     .needs_invocations = false,
     .has_free_values = false,
     .has_transactions = true},
    {.name = "rw-register",
     .summary = R"(txn: a list of ["w",KEY,VALUE] and ["r",KEY,VALUE])",
     .operations = {"txn", "read", "write"},
     .checker = transaction_checker,
     .other_name = "txn-rw-register",
     .needs_invocations = false,
     .has_free_values = false,
     .has_transactions = true},
    {.name = "long-fork",
     .summary = "the same, judged for snapshot isolation",
     .operations = {"txn", "read", "write"},
     .checker = transaction_checker,
     .needs_invocations = false,
     .has_free_values = false,
     .has_transactions = true}};

}  // namespace

std::span<const HistoryModel> history_models() {
  return models;
}

const HistoryModel& model_named(std::string_view name) {
  for (const HistoryModel& one : models) {
    if (name == one.name || (!name.empty() && name == one.other_name)) return one;
  }
  throw UsageError(fmt::format("--model {}: there is no such model; {}", in_quotes(name),
                               right_name(name, names_of(models, &HistoryModel::name))));
}

}  // namespace dsys::history
