#include "common/history/input/transaction_reader.hpp"

#include "common/history/report/wording.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <string>
#include <string_view>

namespace dsys::history {

void TransactionReader::begin(const HistoryLine& line) {
  const std::uint32_t database = line.key ? databases_.number_of(*line.key) : 0;
  read_micros(line, database);
  transactions_.push_back({.records = {.first = line.record},
                           .first_micro = micros_.size(),
                           .micro_count = static_cast<std::uint32_t>(of_line_.size()),
                           .database = database,
                           .session = session_of(line.process, database)});
  micros_.insert(micros_.end(), of_line_.begin(), of_line_.end());
}

void TransactionReader::end(std::size_t transaction, const HistoryLine& line) {
  Noted& one = transactions_[transaction];
  one.records.last = line.record;
  if (line.type == LineType::fail) one.outcome = TransactionOutcome::aborted;
  if (line.type != LineType::ok) return;
  one.outcome = TransactionOutcome::committed;
  if (one.records.first == line.record) return;  // it has no invocation, and was read already
  read_micros(line, one.database);
  const auto asked = std::span(micros_).subspan(one.first_micro, one.micro_count);
  const auto asks_alike = [this](const Micro& left, const Micro& right) {
    return left.is_write == right.is_write && left.key == right.key &&
           (!left.is_write || values_[left.first] == values_[right.first]);
  };
  if (!std::equal(asked.begin(), asked.end(), of_line_.begin(), of_line_.end(), asks_alike)) {
    line.refuse(fmt::format(
        "\"value\" must have the operations of the invocation in {}, with the reads filled in",
        origins_.text(one.records.first)));
  }
  std::copy(of_line_.begin(), of_line_.end(), asked.begin());
}

std::uint32_t TransactionReader::session_of(std::uint64_t process, std::uint32_t database) {
  const auto next = static_cast<std::uint32_t>(processes_.size());
  if (process != no_process) {
    const auto [found, is_new] = sessions_.try_emplace({process, database}, next);
    if (!is_new) return found->second;
  }
  processes_.push_back(process);
  return next;
}

void TransactionReader::read_micros(const HistoryLine& line, std::uint32_t database) {
  const std::string_view right =
      is_list_ ? R"(a list of ["append",KEY,VALUE] and ["r",KEY,LIST or null])"
               : R"(a list of ["w",KEY,VALUE] and ["r",KEY,VALUE or null])";
  if (!line.value || !line.value->is_list())
    line.refuse(fmt::format("\"value\" must be {}", right));
  of_line_.clear();
  for (const JsonView one : *line.value) {
    const auto micro = micro_of(one, database);
    if (!micro) {
      line.refuse(fmt::format("{} in \"value\" is none of {}", short_text(one.text()), right));
    }
    of_line_.push_back(*micro);
  }
}

// A read has two elements where it begins, or null for the third.
std::optional<TransactionReader::Micro> TransactionReader::micro_of(const JsonView& view,
                                                                    std::uint32_t database) {
  if (!view.is_list() || view.size() < 2 || view.size() > 3) return std::nullopt;
  const JsonView key = view[1];
  const std::string_view word = view[0].word();
  const bool is_write = is_list_ ? word == "append" : word == "w" || word == "write";
  if (key.is_null() || (!is_write && word != "r" && word != "read")) return std::nullopt;
  Micro micro{.first = values_.size(), .is_write = is_write};
  micro.key = database == 0
                  ? keys_.number_of(key)
                  : keys_.number_of(fmt::format("[{},{}]", databases_.text(database), key.text()));
  if (view.size() == 2 || view[2].is_null()) return is_write ? std::nullopt : std::optional(micro);
  const JsonView value = view[2];
  if (is_write || !is_list_) {
    values_.push_back(value_names_.number_of(value));
  } else {
    if (!value.is_list()) return std::nullopt;
    for (const JsonView element : value) values_.push_back(value_names_.number_of(element));
  }
  micro.count = static_cast<std::uint32_t>(values_.size() - micro.first);
  return micro;
}

// A record is at twice its number, which leaves room for an invocation that was not recorded. Where
// real time counts, that is as early as it can be, and so proves nothing; elsewhere time only
// guides the search, and the order of the file is the better guess.
TransactionHistory TransactionReader::take_history(IsolationLevel level) {
  const std::vector<Micro> micros = std::move(micros_);
  const std::vector<std::uint32_t> all_values = std::move(values_);
  TransactionHistory history;
  std::vector<Position> idle_since(processes_.size(), 0);
  std::vector<TransactionValue> values;
  for (const Noted& one : transactions_) {
    Transaction transaction{.process = one.session,
                            .outcome = one.outcome,
                            .invoked = 2 * one.records.first,
                            .completed = 2 * one.records.last};
    if (transaction.invoked == transaction.completed) {
      transaction.invoked =
          has_real_time(level) ? idle_since[one.session] + 1 : transaction.completed - 1;
    }
    idle_since[one.session] = transaction.completed;
    history.begin(transaction);
    for (const Micro& micro : std::span(micros).subspan(one.first_micro, one.micro_count)) {
      const auto own = std::span(all_values).subspan(micro.first, micro.count);
      values.assign(own.begin(), own.end());
      if (micro.is_write) {
        is_list_ ? history.append(micro.key, values[0]) : history.write(micro.key, values[0]);
      } else if (is_list_) {
        history.read_list(micro.key, values);
      } else {
        history.read_value(micro.key, values.empty() ? std::nullopt : std::optional(values[0]));
      }
    }
  }
  return history;
}

TransactionNames TransactionReader::names() const {
  TransactionNames names;
  names.key = [this](Key key) { return std::string(Names::without_quotes(keys_.text(key))); };
  names.value = [this](TransactionValue value) {
    return value_names_.text(static_cast<std::uint32_t>(value));
  };
  names.process = [this](std::uint32_t one) { return origins_.process_text(processes_[one]); };
  return names;
}

}  // namespace dsys::history
