#include "problems/cache/commands/made_trace.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <memory>

namespace dsys::cache {
namespace {

class ByPopularity final : public MadeTrace {
 public:
  explicit ByPopularity(const TraceWish& wish) : zipf_(wish.keys, wish.skew), random_(wish.seed) {}
  std::uint64_t next() override { return zipf_.draw(random_); }

 private:
  Zipf zipf_;
  Random random_;
};

class InCircles final : public MadeTrace {
 public:
  explicit InCircles(const TraceWish& wish) : keys_(wish.keys) {}
  std::uint64_t next() override { return 1 + next_++ % keys_; }

 private:
  std::uint64_t keys_;
  std::uint64_t next_ = 0;
};

// A fifth of the requests, in one piece out of five, reads what nobody reads again.
class WithBackups final : public MadeTrace {
 public:
  explicit WithBackups(const TraceWish& wish)
      : zipf_(wish.keys, wish.skew),
        random_(wish.seed),
        piece_(std::max<std::uint64_t>(1, wish.requests / 25)),
        next_new_(wish.keys) {}
  std::uint64_t next() override {
    const bool is_backup = made_++ / piece_ % 5 == 4;
    return is_backup ? ++next_new_ : zipf_.draw(random_);
  }

 private:
  Zipf zipf_;
  Random random_;
  std::uint64_t piece_;
  std::uint64_t next_new_;
  std::uint64_t made_ = 0;
};

// After each tenth of the requests other keys are popular.
class WithFashions final : public MadeTrace {
 public:
  explicit WithFashions(const TraceWish& wish)
      : zipf_(wish.keys, wish.skew),
        random_(wish.seed),
        piece_(std::max<std::uint64_t>(1, wish.requests / 10)),
        keys_(wish.keys) {}
  std::uint64_t next() override {
    const std::uint64_t fashion = made_++ / piece_;
    return 1 + (zipf_.draw(random_) + fashion * (keys_ / 10)) % keys_;
  }

 private:
  Zipf zipf_;
  Random random_;
  std::uint64_t piece_;
  std::uint64_t keys_;
  std::uint64_t made_ = 0;
};

// Half of it is popular, and the rest goes in circles.
class Mixed final : public MadeTrace {
 public:
  explicit Mixed(const TraceWish& wish)
      : popular_(wish), fashions_(wish), circles_(wish), random_(wish.seed + 1), keys_(wish.keys) {}
  std::uint64_t next() override {
    const std::uint64_t kind = random_.below(4);
    if (kind < 2) return popular_.next();
    return kind == 2 ? keys_ + fashions_.next() : 2 * keys_ + circles_.next();
  }

 private:
  ByPopularity popular_;
  WithFashions fashions_;
  InCircles circles_;
  Random random_;
  std::uint64_t keys_;
};

template <typename Own>
std::unique_ptr<MadeTrace> made_of(const TraceWish& wish) {
  return std::make_unique<Own>(wish);
}

constexpr std::array<TraceText, 5> traces{
    {{"zipf", "a few keys are popular, and most are not", made_of<ByPopularity>},
     {"scan", "the same, and now and then a backup reads what nobody reads again",
      made_of<WithBackups>},
     {"loop", "all keys one after the other, again and again", made_of<InCircles>},
     {"shift", "what is popular changes ten times", made_of<WithFashions>},
     {"mix", "half of it is popular; the rest changes, or goes in circles", made_of<Mixed>}}};

}  // namespace

Zipf::Zipf(std::uint32_t keys, double skew) {
  sums_.reserve(keys);
  double sum = 0;
  for (std::uint32_t rank = 1; rank <= keys; ++rank) {
    sum += std::pow(static_cast<double>(rank), -skew);
    sums_.push_back(sum);
  }
}

std::uint32_t Zipf::draw(Random& random) const {
  constexpr double parts = 9007199254740992.0;  // 2^53
  const double drawn = static_cast<double>(random.next() >> 11U) / parts * sums_.back();
  const auto found = std::upper_bound(sums_.begin(), sums_.end() - 1, drawn);
  return static_cast<std::uint32_t>(found - sums_.begin()) + 1;
}

std::span<const TraceText> all_made_traces() {
  return traces;
}

}  // namespace dsys::cache
