// Memory for the states of a search, in pieces of one size.
#pragma once

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <memory>
#include <mutex>
#include <vector>

namespace dsys::model_checker {

// Cut from blocks that the system may give as one large page each: to touch 4 KiB of new memory for
// the first time costs as much as a hundred steps of a search, and finding it again is quicker,
// too. A search of millions of states takes a tenth less time.
class Chunks {
 public:
  static constexpr std::size_t size = 4096;  // words

  // Its words are not set. By any thread.
  std::uint32_t* take();
  std::size_t bytes() const { return taken_ * size * sizeof(std::uint32_t); }

 private:
  static constexpr std::size_t block_bytes = std::size_t{2} << 20U;
  static constexpr std::size_t in_block = block_bytes / (size * sizeof(std::uint32_t));
  struct Free {
    void operator()(std::uint32_t* words) const { std::free(words); }
  };

  std::mutex mutex_;
  std::vector<std::unique_ptr<std::uint32_t, Free>> blocks_;
  std::size_t taken_ = 0;
};

}  // namespace dsys::model_checker
