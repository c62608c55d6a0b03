#include "sim/run/result/manifest.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <sstream>
#include <utility>

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include "sim/run/result/digest.hpp"

namespace faultline {
namespace {

/// The files of one kind of result.
struct ResultGroup {
  std::string main;
  std::string page;
  std::vector<std::string> others{};            ///< The first is always written.
  std::string start = "{\n \"faultline\": \"";  ///< The main file of every release begins so.
};

const std::vector<ResultGroup>& result_groups() {
  static const std::vector<ResultGroup> groups{
      {"result.json",
       "report.html",
       {"timeseries.csv", "scenario.json", "architecture.json", "history.jsonl", "messages.jsonl",
        "log.jsonl", "trace.json", "otlp.json", "replicas.json", "lost_writes.json",
        "spacetime.json", "mechanisms.json", "trials.json", "trials_timeseries.csv"}},
      {"plan.json",
       "sweep.html",
       {"sweep.sqlite", "sweep.sqlite-journal", "sweep.json", "sweep.csv", "frontier.json",
        tasks_name}},
      {"comparison.json", "report.html", {}, "{\n \"folders\": ["},
      {"comparison.json", "report.html", {}, "{\n \"baseline\": "},
      {"capacity.json", "capacity.html"},
      {"explain.json", "explain.html"},
      {"resilience.json", "resilience.html"},
      {"cap.json", "cap.html"},
      {"study.json", "study.html", {"study.md", "study.csv"}},
      {"verdict.json", "witness.svg", {}, "{\n \"history\": "},
      {"placement.json", "", {}, "[\n {\n  \"partitioner\": "}};
  return groups;
}

std::string group_of_fixed_name(const std::string& name) {
  for (const ResultGroup& group : result_groups()) {
    if (std::ranges::contains(group.others, name)) return group.main;
  }
  return name;
}

std::filesystem::file_status entry_status(const std::string& path) {
  std::error_code error;
  return std::filesystem::symlink_status(path, error);
}

/// A shell's redirection or a power failure leaves such a file, and it has nothing to lose.
bool is_empty_file(const std::string& path) {
  std::error_code error;
  return is_regular_file(entry_status(path)) && std::filesystem::is_empty(path, error);
}

std::string manifest_line(const std::string& name, const std::string& group,
                          const std::string& digest) {
  return fmt::format("{}\t{}\t{}\n", name, group, digest);
}

/// One write, so that processes that share a folder lose none of each other's lines.
bool append_lines(const std::string& path, const std::string& lines) {
  const int file = open(path.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0666);
  if (file < 0) return false;
  const bool written = write(file, lines.data(), lines.size()) == std::ssize(lines);
  return close(file) == 0 && written;
}

}  // namespace

Manifest::Manifest(std::string folder) : folder_(std::move(folder)) {
  const auto status = entry_status(path_of(manifest_name));
  const std::string text = head_of_file(path_of(manifest_name));
  const bool is_blank = text.empty() || text.front() == '\0';  // as after a power failure
  manifest_is_foreign_ = exists(status) && (!is_regular_file(status) ||
                                            (!is_blank && text.find('\t') >= text.find('\n')));
  if (!text.empty() && text.back() != '\n') unsaved_ = "\n";
  std::istringstream lines(manifest_is_foreign_ ? "" : text);
  for (std::string line, name; std::getline(lines, line);) {
    std::istringstream fields(line);
    if (!std::getline(fields, name, '\t') || fields.eof() || line.contains('/')) continue;
    if (line.ends_with('\t')) entries_[name].digests.clear();
    // Either field may be missing. Only a group has a dot.
    for (std::string field; fields >> field;) {
      if (field.contains('.')) {
        entries_[name].group = field;
      } else {
        entries_[name].digests.insert(field);
      }
    }
  }
  if (entries_.empty()) adopt();
}

void Manifest::adopt() {
  const auto is_there = [&](const std::string& name) {
    return exists(entry_status(path_of(name)));
  };
  const auto take = [&](const std::string& name) {
    if (!name.empty() && is_there(name)) note(name, group_of_fixed_name(name));
  };
  std::string page;
  for (const ResultGroup& group : result_groups()) {
    if (head_of_file(path_of(group.main), group.start.size()) != group.start) continue;
    // The saved output of run --json makes no result folder.
    if (!group.others.empty() && !is_there(group.others.front())) continue;
    for (const std::string& name : group.others) take(name);
    for (const std::string& name : {group.main, group.page}) take(name);
    if (page.empty()) page = group.page;
  }
  if (page.empty()) return;
  take("findings.json");
  const std::string cap = lists("cap.json") ? head_of_file(path_of("cap.json")) : "";
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(folder_, error)) {
    const std::string name = entry.path().filename();
    const std::string stem = name.substr(0, name.find('.'));
    const bool is_figure =
        is_there(stem + ".vl.json") || stem == "single-points" ||
        stem.substr(0, stem.find_last_not_of("-0123456789") + 1) == "architecture";
    for (const char* extension : {".svg", ".vl.json", ".png", ".pdf"}) {
      if (is_figure && name == stem + extension) note(name, page);
    }
    if (cap.contains(R"("file": ")" + name + '"')) note(name, "cap.json");
  }
}

std::string Manifest::group_of(const std::string& name) const {
  const auto found = entries_.find(name);
  return found == entries_.end() ? "" : found->second.group;
}

bool Manifest::lists(const std::string& name) const {
  return entries_.contains(name) && exists(entry_status(path_of(name)));
}

bool Manifest::owns(const std::string& name) const {
  const std::string path = path_of(name);
  std::error_code error;
  if (name == tasks_name) return lists(name) && std::filesystem::is_directory(path, error);
  if (!lists(name) || !is_regular_file(entry_status(path))) return false;
  const std::set<std::string>& digests = entries_.at(name).digests;
  return digests.empty() || is_empty_file(path) || digests.contains(digest_of_file(path));
}

bool Manifest::is_foreign(const std::string& name) const {
  if (name == manifest_name) return manifest_is_foreign_;
  const std::string path = path_of(name);
  std::error_code error;
  const bool is_stream = is_other(std::filesystem::status(path, error));
  if (!exists(entry_status(path)) || is_stream || is_empty_file(path)) return false;
  return group_of(name).empty() || !owns(name);
}

void Manifest::refuse_if_foreign(const std::string& name) const {
  for (const std::string& each : {std::string(manifest_name), name}) {
    if (is_foreign(each)) refuse_foreign({path_of(each)}, "move it away");
  }
}

bool Manifest::offers(const std::string& name) const {
  constexpr std::array results{"result.json",  "comparison.json", "sweep.json", "capacity.json",
                               "explain.json", "resilience.json", "cap.json",   "study.json"};
  const bool has_results = std::ranges::any_of(results, [&](auto file) { return lists(file); });
  return has_results ? lists(name) : exists(entry_status(path_of(name)));
}

void Manifest::write(const std::string& name, const FileContent& content,
                     const std::string& group) {
  refuse_if_foreign(name);
  write_file(path_of(name), content, [&](const std::string& finished) {
    back_up_if_unverified(name);
    add(name, group.empty() ? group_of_fixed_name(name) : group, digest_of_file(finished));
  });
}

void Manifest::note(const std::string& name, const std::string& group, const std::string& digest) {
  if (name.find_first_of("\t\n") != std::string::npos) return;
  Entry& entry = entries_[name];
  const Entry before = entry;
  entry.group = group;
  if (digest.empty()) {
    entry.digests.clear();
  } else {
    entry.digests.insert(digest);
  }
  if (entry != before) unsaved_ += manifest_line(name, group, digest);
}

void Manifest::add(const std::string& name, const std::string& group, const std::string& digest) {
  note(name, group, digest);
  if (unsaved_.empty()) return;
  // Another user's manifest in a shared folder cannot be appended to, but replaced.
  if (manifest_is_foreign_ || !append_lines(path_of(manifest_name), unsaved_)) rewrite();
  unsaved_.clear();
}

void Manifest::back_up_if_unverified(const std::string& name) {
  if (lists(name) && entries_.at(name).digests.empty() && !is_empty_file(path_of(name)))
    back_up(name);
}

void Manifest::back_up(const std::string& name) const {
  const std::string first = path_of(backup_name) + "/" + name;
  std::string place = first;
  for (int n = 2; exists(entry_status(place)); ++n) place = fmt::format("{}.{}", first, n);
  std::error_code error;
  std::filesystem::create_directory(path_of(backup_name), error);
  if (!error) std::filesystem::rename(path_of(name), place, error);
  if (error) throw CannotWrite(place, "cannot be written", error.message(), "choose another --out");
  if (on_backup != nullptr) on_backup(path_of(name), path_of(backup_name));
}

void Manifest::remove(const std::string& group, const std::set<std::string>& kept) {
  std::vector<std::string> names;
  for (const auto& [name, entry] : entries_) {
    if (entry.group == group && !kept.contains(name)) names.push_back(name);
  }
  std::error_code error;
  for (const std::string& name : names) {
    std::filesystem::remove(path_of(name) + unfinished_suffix, error);
    if (owns(name)) {
      back_up_if_unverified(name);
      if (!std::filesystem::remove(path_of(name), error) && error) continue;
    }
    entries_.erase(name);
  }
  try {
    if (!names.empty()) rewrite();
  } catch (const CannotWrite&) {  // NOLINT(bugprone-empty-catch): the next write() reports it
  }
}

void Manifest::forget(const std::string& name) {
  if (entries_.erase(name) > 0) rewrite();
}

void Manifest::rewrite() {
  refuse_if_foreign(manifest_name);
  write_file(path_of(manifest_name), [&](std::ostream& out) {
    for (const auto& [name, entry] : entries_) {
      if (entry.digests.empty()) out << manifest_line(name, entry.group, "");
      for (const std::string& each : entry.digests) out << manifest_line(name, entry.group, each);
    }
  });
  unsaved_.clear();
}

void refuse_foreign(const std::vector<std::string>& paths, const std::string& remedy) {
  constexpr std::size_t max_listed = 4;
  std::string why = "faultline did not write it, or it was edited";
  for (std::size_t i = 1; i < std::min(paths.size(), max_listed); ++i) {
    why += (i == 1 ? "; the same goes for " : ", ") + paths[i];
  }
  if (paths.size() > max_listed) why += fmt::format(" and {} more", paths.size() - max_listed);
  throw CannotWrite(paths.front(), "is in the way", why, remedy);
}

}  // namespace faultline
