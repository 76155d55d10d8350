#include "auth/fields.h"

#include "base/ensure.h"

namespace weir::auth {

std::string join_fields(std::initializer_list<std::string_view> fields) {
  std::string text;
  for (const std::string_view field : fields) {
    ENSURE(field.size() <= kFieldBytesMax);
    text.push_back(static_cast<char>(field.size() >> 8));
    text.push_back(static_cast<char>(field.size() & 0xff));
    text.append(field);
  }
  return text;
}

bool split_fields(std::string_view text, std::span<std::string_view> fields) {
  for (std::string_view& field : fields) {
    if (text.size() < 2) return false;
    const std::size_t size =
        std::size_t{static_cast<unsigned char>(text[0])} << 8 | static_cast<unsigned char>(text[1]);
    if (text.size() - 2 < size) return false;
    field = text.substr(2, size);
    text.remove_prefix(2 + size);
  }
  return text.empty();
}

}  // namespace weir::auth
