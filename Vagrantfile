# Virtual machines with Debian 12. Either one machine that tries the README as a newcomer would:
#
#   vagrant up                               makes it, and runs the README's commands (again: vagrant provision)
#   vagrant ssh                              then: cd dynamocs, bin/harness --help
#
# or a control machine and five nodes on a private network (docs/guides/hosts.md):
#
#   vagrant up n1 n2 n3 n4 n5                makes the nodes
#   vagrant up control                       makes the control machine, and runs the README's first command on the nodes
#   vagrant ssh control                      then: cd dynamocs, bin/harness run --hosts ~/hosts …
#
# DYNAMOCS_BOX names another box, and DYNAMOCS_BOX_URL where it comes from (docs/start/platforms.md).
require "fileutils"

CONTROL_ADDRESS = "192.168.56.10"
NODE_ADDRESSES = (11..15).map { |number| "192.168.56.#{number}" }

# The key by which the control machine logs in to the nodes. It is made when the cluster first comes up.
def cluster_key(suffix)
  path = File.join(__dir__, ".vagrant", "cluster_key")
  if ARGV.include?("up") && ARGV.any? { |word| word.match?(/control|n\d|\//) } && !File.exist?(path)
    FileUtils.mkdir_p(File.dirname(path))
    system("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", path, exception: true)
  end
  File.exist?(path) ? File.read(path + suffix).strip : ""
end

def set_size(machine, cpus:, memory_mb:)
  %w[virtualbox libvirt].each do |provider|
    machine.vm.provider(provider) { |settings| settings.cpus, settings.memory = cpus, memory_mb }
  end
end

# The machine builds its own copy of the tree. The copy does not keep the times of the files: a file that was edited
# outside before the last build inside would look as if that build had seen it.
def copy_tree(machine)
  machine.vm.synced_folder ".", "/home/vagrant/dynamocs", type: "rsync",
    rsync__exclude: ["build/", "store/", ".git/"],
    rsync__args: ["--recursive", "--links", "--perms", "--checksum", "--delete", "--compress"]
  set_size(machine, cpus: 2, memory_mb: 4096) # for two compilers at once
end

# Provisioning runs as the ordinary user `vagrant`, who may use sudo without a password. The commands install what they
# need by themselves (cmake/debian-packages.txt).
Vagrant.configure("2") do |config|
  config.vm.box = ENV.fetch("DYNAMOCS_BOX", "debian/bookworm64")
  config.vm.box_url = ENV["DYNAMOCS_BOX_URL"] if ENV["DYNAMOCS_BOX_URL"]
  config.vm.synced_folder ".", "/vagrant", disabled: true

  config.vm.define "default", primary: true do |machine|
    machine.vm.hostname = "dynamocs"
    copy_tree(machine)
    machine.vm.provision "shell", name: "README", privileged: false, inline: <<~COMMANDS
      set -e
      cd dynamocs
      bin/harness run --workload cart --nemesis partition
      bin/test
    COMMANDS
  end

  NODE_ADDRESSES.each.with_index(1) do |address, number|
    config.vm.define "n#{number}", autostart: false do |machine|
      machine.vm.hostname = "n#{number}"
      machine.vm.network "private_network", ip: address
      set_size(machine, cpus: 1, memory_mb: 768)
      machine.vm.provision "shell", name: "node", privileged: false, path: "cmake/vagrant_node.sh",
        env: { "PUBLIC_KEY" => cluster_key(".pub") }
    end
  end

  config.vm.define "control", autostart: false do |machine|
    machine.vm.hostname = "control"
    machine.vm.network "private_network", ip: CONTROL_ADDRESS
    copy_tree(machine)
    machine.vm.provision "shell", name: "ssh", privileged: false, path: "cmake/vagrant_control.sh", args: NODE_ADDRESSES,
      env: { "PRIVATE_KEY" => cluster_key(""), "NODE_USER" => "vagrant" }, sensitive: true
    machine.vm.provision "shell", name: "README", privileged: false, inline: <<~COMMANDS
      set -e
      cd dynamocs
      bin/harness run --workload cart --nemesis partition --hosts ~/hosts
    COMMANDS
  end
end
