// Replaces the `node` of conda-forge, which is built without the startup snapshot that the image's Node.js has. Each
// process would compile Node's own modules again. A shell script cannot do this, because `process.execPath` would bypass it.
#include <filesystem>
#include <string>
#include <vector>

namespace node {
int Start(int argc, char* argv[]);
}

int main(int argc, char* argv[]) {
  const auto snapshot = std::filesystem::read_symlink("/proc/self/exe").replace_filename("startup.blob");
  std::vector<std::string> arguments(argv, argv + argc);
  arguments.insert(arguments.begin() + 1, "--snapshot-blob=" + snapshot.string());

  // libuv expects the arguments in one block of memory.
  std::string block;
  for (const auto& argument : arguments) block += argument + '\0';
  std::vector<char*> pointers;
  for (size_t at = 0; at < block.size(); at = block.find('\0', at) + 1) pointers.push_back(&block[at]);
  pointers.push_back(nullptr);
  return node::Start(arguments.size(), pointers.data());
}
