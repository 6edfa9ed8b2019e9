#include "common/grading/class_folder.hpp"

#include "common/core/error.hpp"
#include "common/core/text.hpp"
#include "common/os/shell_quoting.hpp"
#include "common/starter_kits/kit.hpp"
#include "common/terminal/terminal.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

namespace dsys::grading {
namespace {

namespace files = std::filesystem;
using Paths = std::vector<files::path>;

constexpr unsigned kit_depth_max = 4;  // below a student's folder
constexpr std::uintmax_t copy_size_max = 200'000'000;
constexpr std::size_t copy_files_max = 20'000;

bool is_clutter(const files::path& path) {
  const std::string name = path.filename().string();
  return name.starts_with('.') || name == "__MACOSX" || name == "__pycache__" ||
         name == "node_modules";
}

Paths entries_in(const files::path& folder) {
  Paths entries;
  std::error_code ignored;
  files::directory_iterator walk(folder, ignored);
  for (; walk != files::directory_iterator(); walk.increment(ignored)) {
    if (!is_clutter(*walk)) entries.push_back(*walk);
  }
  std::sort(entries.begin(), entries.end());
  return entries;
}

// A link is not followed: it may lead to somebody else's.
void add_kits(const files::path& folder, unsigned depth, Paths& kits) {
  std::error_code ignored;
  if (files::is_regular_file(files::symlink_status(folder / "dsys.json", ignored))) {
    return kits.push_back(folder);
  }
  if (depth == kit_depth_max) return;
  for (const files::path& entry : entries_in(folder)) {
    if (!files::is_symlink(entry, ignored)) add_kits(entry, depth + 1, kits);
  }
}

Paths kits_in(const files::path& folder) {
  Paths kits;
  add_kits(folder, 0, kits);
  return kits;
}

// Nothing if its dsys.json is not as it should be.
std::optional<std::string> problem_of_kit(const files::path& kit) {
  try {
    return starter_kits::read_kit(kit.string()).problem;
  } catch (const UsageError&) {
    return std::nullopt;
  }
}

// "ada" of "ada.tar.gz"; nothing if it is no archive.
std::optional<std::string> unpacked_name(const std::string& name) {
  for (const std::string_view ending : {".zip", ".tar.gz", ".tgz", ".tar", ".7z", ".rar"}) {
    if (name.ends_with(ending)) return name.substr(0, name.size() - ending.size());
  }
  return std::nullopt;
}

std::string why_no_kit(const files::path& folder) {
  for (const files::path& entry : entries_in(folder)) {
    const std::string name = entry.filename().string();
    if (unpacked_name(name)) return fmt::format("it holds {}; unpack that", in_quotes(name));
  }
  return "there is no dsys.json; hand in the whole kit";
}

// A student's repository may hold the kits of several problems.
void find_kit(std::string_view problem, Student& student) {
  Paths kits = kits_in(student.folder);
  std::string other;
  std::erase_if(kits, [&](const files::path& kit) {
    const std::optional<std::string> its = problem_of_kit(kit);
    const bool is_other = its && *its != problem;
    if (is_other) other = *its;
    return is_other;
  });
  const auto below = [&](std::size_t i) {
    return in_quotes(kits[i].lexically_relative(student.folder).string());
  };
  if (kits.size() == 1) {
    student.kit = kits[0];
  } else if (kits.size() > 1) {
    student.complaint =
        fmt::format("both {} and {} have a dsys.json; keep one", below(0), below(1));
  } else if (!other.empty()) {
    student.complaint = fmt::format("it answers {}, not {}", in_quotes(other), problem);
  } else {
    student.complaint = why_no_kit(student.folder);
  }
}

std::string name_of_entry(const files::path& entry) {
  files::path whole = files::absolute(entry).lexically_normal();
  if (!whole.has_filename()) whole = whole.parent_path();
  const std::string name = whole.filename().string();
  return printable_line(name, name.size());
}

void add_entry(std::string_view problem, const std::string& entry, Roster& roster) {
  std::error_code ignored;
  const std::string name = name_of_entry(entry);
  if (files::is_directory(entry, ignored)) {
    roster.students.push_back({.name = name, .folder = entry});
    return find_kit(problem, roster.students.back());
  }
  const std::optional<std::string> unpacked = unpacked_name(entry);
  if (!unpacked || files::is_directory(*unpacked, ignored)) return roster.left_out.push_back(name);
  roster.students.push_back(
      {.name = name, .folder = entry, .complaint = "it is an archive; unpack it"});
}

// ada/my-ring, ben/my-ring and cy/ring are ada, ben and cy.
void name_by_what_differs(std::vector<Student>& students) {
  files::path up;
  std::size_t most = 0;
  for (unsigned depth = 0; depth <= kit_depth_max; ++depth, up /= "..") {
    std::vector<std::string> names;
    names.reserve(students.size());
    for (const Student& student : students) names.push_back(name_of_entry(student.folder / up));
    const std::size_t different = std::set(names.begin(), names.end()).size();
    if (different <= most) continue;
    most = different;
    for (std::size_t i = 0; i < names.size(); ++i) students[i].name = names[i];
  }
}

// Of two classes, each may have its ada: "ada (monday)", and at worst "ada (monday) (2)".
void tell_apart(std::vector<Student>& students) {
  std::multiset<std::string> names;
  for (const Student& student : students) names.insert(student.name);
  for (Student& student : students) {
    if (names.count(student.name) == 1) continue;
    student.name += fmt::format(" ({})", name_of_entry(student.folder / ".."));
  }
  std::set<std::string> taken;
  for (Student& student : students) {
    const std::string name = student.name;
    for (unsigned number = 2; !taken.insert(student.name).second; ++number) {
      student.name = fmt::format("{} ({})", name, number);
    }
  }
}

std::size_t entries_with_kits(const std::string& folder) {
  Paths entries = entries_in(folder);
  std::erase_if(entries, [](const files::path& entry) { return kits_in(entry).empty(); });
  return entries.size();
}

}  // namespace

bool is_class_folder(const std::string& folder) {
  std::error_code ignored;
  if (files::exists(files::path(folder) / "dsys.json", ignored)) return false;
  return entries_with_kits(folder) > 0;
}

void mind_kits_within(const std::string& folder, bool means_class) {
  std::error_code ignored;
  if (!files::exists(files::path(folder) / "dsys.json", ignored)) return;
  const std::size_t within = entries_with_kits(folder);
  if (within < 2) return;
  const std::string both = fmt::format(
      "{}: has a dsys.json, and so have {} folders in it; for a class, name those: {}/*",
      in_quotes(folder), within, shell_quote((files::path(folder) / "").parent_path().string()));
  if (means_class) throw UsageError(both + "; for one student, add --submission");
  terminal::complain(both);
}

std::vector<std::string> entries_of_class(const std::string& folder) {
  const Paths entries = entries_in(folder);
  Paths folders = entries;
  std::error_code ignored;
  std::erase_if(folders,
                [&](const files::path& one) { return !files::is_directory(one, ignored); });
  if (folders.size() == 1 && kits_in(folders[0]).size() > 1) return entries_of_class(folders[0]);
  return {entries.begin(), entries.end()};
}

Roster roster_of(std::string_view problem, const std::vector<std::string>& entries,
                 const std::vector<std::string>& written) {
  std::error_code ignored;
  std::set<files::path> seen;
  for (const std::string& one : written) {
    if (!one.empty() && kits_in(one).empty()) seen.insert(files::canonical(one, ignored));
  }
  seen.erase(files::path());
  Roster roster;
  for (const std::string& entry : entries) {
    if (!files::exists(files::symlink_status(entry, ignored))) {
      throw UsageError(fmt::format("{}: there is no such folder", in_quotes(entry)));
    }
    const bool is_new = seen.insert(files::canonical(entry, ignored)).second;
    if (is_new && name_of_entry(entry) != "__MACOSX") add_entry(problem, entry, roster);
  }
  if (roster.students.empty()) {
    throw UsageError("no student's folder is named; a class has a folder for each student");
  }
  name_by_what_differs(roster.students);
  tell_apart(roster.students);
  return roster;
}

std::optional<std::string> commonest_problem(const std::vector<std::string>& folders) {
  std::map<std::string, std::size_t> counts;
  for (const std::string& folder : folders) {
    for (const files::path& kit : kits_in(folder)) {
      if (const auto problem = problem_of_kit(kit)) ++counts[*problem];
    }
  }
  if (counts.empty()) return std::nullopt;
  const auto is_rarer = [](const auto& left, const auto& right) {
    return left.second < right.second;
  };
  return std::max_element(counts.begin(), counts.end(), is_rarer)->first;
}

std::set<files::path> folders_of(const Roster& roster) {
  std::set<files::path> folders;
  std::error_code ignored;
  for (const Student& student : roster.students) {
    const files::path real = files::canonical(student.folder, ignored);
    folders.insert({real, real.parent_path()});
  }
  return folders;
}

void copy_kit(const files::path& kit, const files::path& copy) try {
  std::uintmax_t size = 0;
  std::size_t count = 0;
  files::create_directory(copy);
  for (files::recursive_directory_iterator walk(kit), end; walk != end; ++walk) {
    const files::path to = copy / walk->path().lexically_relative(kit);
    const files::file_status status = walk->symlink_status();
    if (files::is_regular_file(status)) size += walk->file_size();
    if (size > copy_size_max || ++count > copy_files_max) {
      throw UsageError(fmt::format("it has more than {} MB or {} files", copy_size_max / 1'000'000,
                                   copy_files_max));
    }
    if (to.filename() == ".git" || to.filename() == "__pycache__") {
      walk.disable_recursion_pending();
    } else if (files::is_symlink(status)) {
      files::copy_symlink(*walk, to);
    } else if (files::is_directory(status)) {
      files::create_directory(to);
    } else if (files::is_regular_file(status)) {
      files::copy_file(*walk, to);
      files::permissions(to, files::perms::owner_write, files::perm_options::add);
    }
  }
} catch (const files::filesystem_error& error) {
  throw UsageError(fmt::format("its files cannot be copied ({})", error.code().message()));
}

}  // namespace dsys::grading
