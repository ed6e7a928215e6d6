#include "harness/reconcile/models/edit_model.h"

#include <fmt/format.h>

namespace harness::reconcile {

EditModel::Objection EditModel::instead_of(const Json& expected, const Json& shown) const {
  const Contrast texts = contrast(expected, shown);
  return {fmt::format("must show {}, but it shows {}{}", texts.one, texts.other, texts.remark), "wrong value",
          expected};
}

Json EditModel::moved_on(Json operation, int vary) {
  const int64_t length = vary > 0 ? operation["length"].get<int64_t>() : 0;
  operation["index"] = operation["index"].get<int64_t>() + (is(operation, "insert") ? length : -length);
  return operation;
}

size_t EditModel::units_in(std::string_view text, Features::TextUnit unit) {
  if (unit == Features::TextUnit::kUtf8) return text.size();
  size_t units = 0;
  for (const std::string_view character : characters_of(text))
    units += unit == Features::TextUnit::kUtf16 && character.size() == 4 ? 2 : 1;
  return units;
}

}  // namespace harness::reconcile
