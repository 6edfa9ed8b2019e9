#include "common/model_checker/chunks.hpp"

#include "common/os/os.hpp"

#include <new>

namespace dsys::model_checker {

std::uint32_t* Chunks::take() {
  const std::scoped_lock lock(mutex_);
  const std::size_t in_last = taken_ % in_block;
  if (in_last == 0) {
    void* const block = std::aligned_alloc(block_bytes, block_bytes);
    if (block == nullptr) throw std::bad_alloc();
    os::prefer_large_pages(block, block_bytes);
    blocks_.emplace_back(static_cast<std::uint32_t*>(block));
  }
  ++taken_;
  return blocks_.back().get() + in_last * size;
}

}  // namespace dsys::model_checker
