#include "checkers/earlier_names.h"

#include "checkers/data_type.h"

namespace checkers {

Subject subject_of(const History& history, const std::string& model) { return data_type_of(history, model); }
Subject subject_of(const History& history, const std::vector<std::string_view>& names, const std::string& model) {
  return data_type_of(history, names, model);
}

}  // namespace checkers
