#include "cli/line_splitter.h"

#include <utility>

namespace weir::cli {

void LineSplitter::feed(Bytes bytes) {
  pending_.erase(0, taken_);
  searched_ -= std::exchange(taken_, 0);
  if (breaks_ == Breaks::line_feed) {
    pending_.append(as_text(bytes));
    return;
  }
  for (char c : as_text(bytes)) {
    if (c != '\n' || !after_return_) pending_.push_back(c == '\r' ? '\n' : c);
    after_return_ = c == '\r';
  }
}

Result<std::optional<std::string>> LineSplitter::next() {
  while (taken_ < pending_.size()) {
    const std::size_t at = pending_.find('\n', searched_);
    const bool whole = at != std::string::npos;
    const std::size_t size = (whole ? at : pending_.size()) - taken_;
    searched_ = whole ? at + 1 : pending_.size();
    if (!whole && !ended_ && !dropping_ && size <= line_bytes_max_) break;
    const std::size_t begin = std::exchange(taken_, searched_);
    if (std::exchange(dropping_, !whole)) continue;
    if (size > line_bytes_max_)
      return fail(ErrorCode::too_large,
                  "it is longer than " + std::to_string(line_bytes_max_) + " bytes");
    return pending_.substr(begin, size);
  }
  return std::nullopt;
}

}  // namespace weir::cli
