// The zip archivers that users have, as judges of ours.
#pragma once

#include <cstdlib>
#include <string>
#include <vector>

#include "tests/leave_out.hpp"

namespace faultline::serve {

// Runs a script of the shell, in which $Z is the archive: how it ended. In a locale in which names
// need not be ASCII.
inline int with_zip(const std::string& zip, const std::string& script) {
  return std::system(("export LC_ALL=C.UTF-8; Z='" + zip + "'; " + script).c_str());
}

struct ZipTool {
  std::string name;
  std::string test;  // reads all of $Z, and fails if something is wrong with it
  std::string read;  // prints the file $F that is in it

  bool is_there() const { return with_zip("", "command -v " + name + " >/dev/null") == 0; }
};

inline const std::vector<ZipTool>& zip_tools() {
  static const std::vector<ZipTool> kTools = {
      {"unzip", "unzip -tqq \"$Z\"", "unzip -p \"$Z\" \"$F\""},
      {"python3",
       "python3 -c 'import sys, zipfile; "
       "sys.exit(zipfile.ZipFile(sys.argv[1]).testzip() is not None)' \"$Z\"",
       "python3 -c 'import sys, zipfile; "
       "sys.stdout.buffer.write(zipfile.ZipFile(sys.argv[1]).read(sys.argv[2]))' \"$Z\" \"$F\""},
      {"bsdtar", "bsdtar -xOf \"$Z\" >/dev/null && cat \"$Z\" | bsdtar -xOf - >/dev/null",
       "bsdtar -xOf \"$Z\" \"$F\""},
  };
  return kTools;
}

// Returns the tools that are installed, and says which ones the test leaves out.
inline std::vector<ZipTool> installed_zip_tools() {
  std::vector<ZipTool> installed;
  for (const ZipTool& tool : zip_tools()) {
    if (tool.is_there()) {
      installed.push_back(tool);
    } else {
      leave_out(tool.name + " is not installed");
    }
  }
  return installed;
}

}  // namespace faultline::serve
