// Fills in the templates of job files, which are the files *.in of this folder. Pure.
//
// `@name@` stands for a text. The lines between `#@if name` and `#@end` are kept only if that name
// has a value. Nothing in a value is replaced again.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>

namespace faultline::cli {

extern const std::string_view kSlurmJob;
extern const std::string_view kKubernetesJob;
extern const std::string_view kGithubJob;

using JobValues = std::map<std::string, std::string, std::less<>>;

std::string fill_template(std::string_view text, const JobValues& values);

}  // namespace faultline::cli
