// The clients of a description, which workloads they serve, and what is promised of these.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>

#include "harness/core/api_driver.hpp"
#include "harness/core/tools/closest_name.hpp"
#include "targets/engine/folder/description_parts.hpp"
#include "targets/engine/folder/http_description.hpp"

namespace faultline::folder {
namespace {

constexpr const char* kDefaultObject = "register";

bool needs_function(const Ability& ability, Symbol function) {
  return std::ranges::count(ability.functions, function) > 0;
}

// All that clients are asked to do with one kind of object; without functions: there is no such.
Ability everything_on(std::string_view object, std::span<const KnownWorkload> workloads) {
  Ability all{std::string(object), {}};
  for (const KnownWorkload& workload : workloads) {
    if (workload.needs.object != object) continue;
    for (const Symbol function : workload.needs.functions) {
      if (!needs_function(all, function)) all.functions.push_back(function);
    }
  }
  return all;
}

bool needs_client_program(const Json& api) {
  if (!api.contains("operations") || api.contains("client")) return false;
  const Json& operations = api.at("operations");
  return std::none_of(operations.begin(), operations.end(),
                      [](const Json& one) { return one.contains("http"); });
}

class ClientReader {
 public:
  ClientReader(const DescriptionParts& parts, std::span<const KnownWorkload> workloads,
               TargetDescription& target)
      : parts_(parts), workloads_(workloads), target_(target) {}

  void read(Fields& fields) {
    const auto served = fields.find("workloads");
    has_api_ = fields.find("api").has_value();
    const bool has_only_api = !served || served->value() == Json::array({kApiWorkload});
    if (has_api_ && has_only_api && !fields.find("client")) return;
    if (served && served->value().is_object()) return read_each(fields, *served);
    const auto place = fields.need("client", "the command that runs a client, or {\"http\": ...}");
    const std::size_t client = place ? add(*place) : add_none();
    has_client_of_api_ = has_api_ && target_.clients[client].http.empty() &&
                         needs_client_program(fields.find("api")->value());
    if (!served) return serve_default(place, client);
    for (const Place& item : served->items(R"(names of workloads: ["register", "set"])")) {
      if (const auto name = item.text("the name of a workload")) serve(item, *name, client);
    }
  }

  void read_promises(const Place& place) {
    for (const auto& [name, value] : Fields(place, R"({"counter": "regular"})").all()) {
      const auto workload = std::ranges::find(workloads_, name, &KnownWorkload::name);
      const bool is_of_api = has_api_ && name == kApiWorkload;
      if (workload == workloads_.end() && name != kOtherWorkloads && !is_of_api) {
        refuse_name(value, name);
        continue;
      }
      std::vector<std::string> levels{kNoPromise};
      if (workload != workloads_.end()) {
        levels.insert(levels.begin(), workload->levels.begin(), workload->levels.end());
      }
      if (is_of_api) levels = {"linearizable"};
      const auto level = value.text("a consistency level");
      if (!level) continue;
      if (std::ranges::count(levels, *level) == 0) {
        value.refuse(fmt::format("expected one of: {}", fmt::join(levels, ", ")));
      }
      target_.promises[name] = *level;
    }
  }

 private:
  // An object from names to clients, or to what is stated of a workload. Such a one may leave its
  // client to the field 'client', and so does {} in the place of a client.
  void read_each(Fields& fields, const Place& served) {
    const auto shared = fields.find("client");
    std::optional<std::size_t> client;
    const auto shared_client = [&](const Place& own) {
      if (!shared) own.refuse("it has no 'client', and neither has the target");
      if (!client) client = shared ? add(*shared) : add_none();
      return *client;
    };
    for (const auto& [name, own] : Fields(served, "").all()) {
      if (own.value().contains("commands")) {
        serve_commands(name, own);
        continue;
      }
      // A client has no 'check' or 'model': with one, 'operations' is only missing or misspelt.
      const auto has = [&json = own.value()](const char* field) { return json.contains(field); };
      if (!has("operations") && !has("check") && !has("model")) {
        const bool shares = own.value().is_object() && own.value().empty();
        serve(served, name, shares ? shared_client(own) : add(own));
        continue;
      }
      Fields stated(own, "");
      target_.stated.push_back(read_stated(name, stated, parts_));
      const auto given = stated.find("client");
      stated.refuse_unknown();
      serve_stated(own, target_.stated.back(), given ? add(*given) : shared_client(own));
    }
    if (shared && !client) {
      shared->refuse("each of the 'workloads' has a client of its own: this one is never used");
    }
    if (served.value().empty()) served.refuse("expected at least one workload");
  }

  void serve_commands(const std::string& name, const Place& place) {
    Fields fields(place, "");
    target_.stated.push_back(read_commands(name, *fields.find("commands"), parts_));
    fields.refuse_unknown();
    serve_stated(place, target_.stated.back(), add_none());
  }

  void serve_stated(const Place& place, const StatedDescription& stated, std::size_t client) {
    const bool is_known = std::ranges::any_of(workloads_, [&](const KnownWorkload& workload) {
      return workload.name == stated.name || workload.needs.object == stated.name;
    });
    if (is_known) place.refuse("Faultline itself uses that name: choose another one");
    const ClientDescription& how = target_.clients[client];
    for (const Symbol function : stated.table.functions()) {
      if (how.http.empty() || how.http.contains(function.name())) continue;
      place.refuse(fmt::format("its client has no request for '{}'", function.name()));
    }
    target_.services.push_back({stated.name, client, {stated.name, stated.table.functions()}});
  }

  std::size_t add_none() {
    target_.clients.emplace_back();
    return target_.clients.size() - 1;
  }

  // A command, {"http": {...}} or {"grpc": {...}}.
  std::size_t add(const Place& place) {
    const std::size_t index = add_none();
    ClientDescription& client = target_.clients[index];
    if (!place.value().is_object()) {
      client.program = parts_.command(place, names_of_clients());
      return index;
    }
    Fields fields(place, "");
    const auto grpc = fields.find("grpc");
    if (grpc && fields.find("http")) grpc->refuse("a client has either 'http' or 'grpc'");
    if (const auto calls = grpc ? grpc : fields.need("http", "a request for each function")) {
      std::vector<std::string> functions;
      for (const KnownWorkload& workload : workloads_) {
        for (const Symbol function : workload.needs.functions) functions.push_back(function.name());
      }
      for (const StatedDescription& stated : target_.stated) {
        for (const Symbol function : stated.table.functions()) functions.push_back(function.name());
      }
      client.http = (grpc ? read_grpc_calls : read_http_calls)(*calls, parts_, functions);
    }
    fields.refuse_unknown();
    return index;
  }

  // What of it the client can do: a program everything.
  Ability able(const Ability& wanted, const ClientDescription& client) const {
    Ability ability = wanted;
    if (client.http.empty()) return ability;
    std::erase_if(ability.functions, [&](Symbol f) { return !client.http.contains(f.name()); });
    return ability;
  }

  void serve(const Place& place, const std::string& name, std::size_t client) {
    // This keeps its place among the workloads, and read_api() does the rest.
    if (has_api_ && name == kApiWorkload) return target_.services.push_back({name});
    const auto workload = std::ranges::find(workloads_, name, &KnownWorkload::name);
    const bool is_workload = workload != workloads_.end();
    const Ability wanted = is_workload ? workload->needs : everything_on(name, workloads_);
    if (wanted.functions.empty()) return refuse_name(place, name);
    const Ability can = able(wanted, target_.clients[client]);
    for (const Symbol function : wanted.functions) {
      if (!is_workload || needs_function(can, function)) continue;
      return place.refuse(
          fmt::format("{} needs '{}', which its client lacks", name, function.name()));
    }
    if (can.functions.empty()) {
      return place.refuse(fmt::format("its client has no function of a {}", name));
    }
    target_.services.push_back({name, client, can});
  }

  // Whatever it can do with registers.
  void serve_default(const std::optional<Place>& place, std::size_t client) {
    const Ability can = able(everything_on(kDefaultObject, workloads_), target_.clients[client]);
    for (const KnownWorkload& workload : workloads_) {
      if (workload.needs.object != kDefaultObject) continue;
      const bool fits = std::ranges::all_of(
          workload.needs.functions, [&](Symbol function) { return needs_function(can, function); });
      if (!fits) continue;
      // The program was written for the calls of the API, and may know nothing of registers.
      if (has_client_of_api_) target_.services.push_back({kApiWorkload});
      target_.services.push_back({workload.name, client, can, has_client_of_api_});
      return;
    }
    if (place && place->value().is_object()) {
      place->refuse(
          "with these functions it supports no register workload; name others in 'workloads'");
    }
  }

  void refuse_name(const Place& place, const std::string& name) const {
    std::vector<std::string> names;
    for (const KnownWorkload& workload : workloads_) names.push_back(workload.name);
    const std::string meant = closest_name(name, names);
    place.refuse(fmt::format("there is no workload '{}'{}; there are: {}", name,
                             meant.empty() ? "" : fmt::format("; is it '{}'?", meant),
                             fmt::join(names, ", ")));
  }

  const DescriptionParts& parts_;
  const std::span<const KnownWorkload> workloads_;
  TargetDescription& target_;
  bool has_api_ = false;
  bool has_client_of_api_ = false;
};

}  // namespace

void read_clients(Fields& fields, const DescriptionParts& parts,
                  std::span<const KnownWorkload> workloads, TargetDescription& description) {
  ClientReader reader(parts, workloads, description);
  reader.read(fields);
  if (const auto promises = fields.find("promises")) reader.read_promises(*promises);
}

}  // namespace faultline::folder
