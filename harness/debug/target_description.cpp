#include "harness/debug/target_description.hpp"

#include <fmt/format.h>

#include <cstdint>
#include <cstring>
#include <sstream>
#include <vector>

#include "harness/core/node_numbering.hpp"

namespace faultline::debug {
namespace {

struct RegisterGroup {
  std::string_view feature;
  const char* names;
  int bits;
  std::string_view type;
};

// The order is that of ProgramView's bytes.
constexpr RegisterGroup kRegisterGroups[] = {
    {"org.gnu.gdb.i386.core", "rax rbx rcx rdx rsi rdi", 64, "int64"},
    {"org.gnu.gdb.i386.core", "rbp rsp", 64, "data_ptr"},
    {"org.gnu.gdb.i386.core", "r8 r9 r10 r11 r12 r13 r14 r15", 64, "int64"},
    {"org.gnu.gdb.i386.core", "rip", 64, "code_ptr"},
    {"org.gnu.gdb.i386.core", "eflags cs ss ds es fs gs", 32, "int32"},
    {"org.gnu.gdb.i386.core", "st0 st1 st2 st3 st4 st5 st6 st7", 80, "i387_ext"},
    {"org.gnu.gdb.i386.core", "fctrl fstat ftag fiseg fioff foseg fooff fop", 32, "int32"},
    {"org.gnu.gdb.i386.sse", "xmm0 xmm1 xmm2 xmm3 xmm4 xmm5 xmm6 xmm7", 128, "uint128"},
    {"org.gnu.gdb.i386.sse", "xmm8 xmm9 xmm10 xmm11 xmm12 xmm13 xmm14 xmm15", 128, "uint128"},
    {"org.gnu.gdb.i386.sse", "mxcsr", 32, "int32"},
    {"org.gnu.gdb.i386.linux", "orig_rax", 64, "int64"},
    {"org.gnu.gdb.i386.segments", "fs_base gs_base", 64, "int64"},
    {"faultline", "time", 64, "ieee_double"},
    {"faultline", "node", 32, "int32"}};

}  // namespace

// Delve finds only those registers that are in an included file.
std::string target_description(std::string_view name) {
  std::string includes;
  std::string registers;
  std::string_view feature;
  for (const RegisterGroup& group : kRegisterGroups) {
    if (group.feature != feature)
      includes += fmt::format(R"(<xi:include href="{}"/>)", feature = group.feature);
    std::istringstream names(group.feature == name ? group.names : "");
    for (std::string one; names >> one;) {
      registers +=
          fmt::format(R"(<reg name="{}" bitsize="{}" type="{}"/>)", one, group.bits, group.type);
    }
  }
  if (name == "target.xml") {
    return "<target><architecture>i386:x86-64</architecture><osabi>GNU/Linux</osabi>" + includes +
           "</target>";
  }
  return registers.empty() ? ""
                           : fmt::format(R"(<feature name="{}">{}</feature>)", name, registers);
}

std::string own_registers(Time time, NodeId node) {
  const double seconds = to_seconds(time);
  const std::int32_t number = node + first_node_number();
  std::string bytes(sizeof seconds + sizeof number, '\0');
  std::memcpy(bytes.data(), &seconds, sizeof seconds);
  std::memcpy(&bytes[sizeof seconds], &number, sizeof number);
  return bytes;
}

}  // namespace faultline::debug
