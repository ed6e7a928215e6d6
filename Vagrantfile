# Machines with Debian 12. Either one machine that tries the README as a newcomer would:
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
# They are Docker containers, which need no registry of boxes. They are virtual machines if DYNAMOCS_BOX names a box, or
# DYNAMOCS_BOX_URL says where one comes from (docs/start/platforms.md).
require "fileutils"

BOX = ENV["DYNAMOCS_BOX"] || ("debian/bookworm64" if ENV["DYNAMOCS_BOX_URL"])
unless BOX
  ENV["VAGRANT_DEFAULT_PROVIDER"] = "docker" # or a missing Docker would be reported as a missing box
  ENV["VAGRANT_NO_PARALLEL"] = "1" # or the containers would race to create the network and to choose their ports
end

DOCKER_NAME = "dynamocs-vagrant" # of the image and of the network
SUBNET = "192.168.56.0/24"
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

# Before the machine comes up, calls the block with Vagrant's driver for the command `docker`.
def prepare_docker(machine, message, &block)
  machine.trigger.before :up do |trigger|
    trigger.info = message
    trigger.ruby { |_, guest| block.call(guest.provider.driver) if guest.provider_name == :docker }
  end
end

# Makes the machine a container, with these flags of `docker run`. It avoids the setting `build_dir`, because Debian's
# Vagrant 2.3 cannot read the output of `docker build` with the containerd image store.
def use_container(machine, *flags)
  prepare_docker(machine, "Building the image #{DOCKER_NAME}") do |driver|
    key = Vagrant.source_root.join("keys/vagrant.pub").read.strip
    driver.execute("docker", "build", "--tag", DOCKER_NAME, "--build-arg", "FIRST_LOGIN=#{key}",
      File.join(__dir__, "cmake/vagrant_image"))
  end
  machine.vm.provider "docker" do |docker|
    docker.image = DOCKER_NAME
    docker.has_ssh = true
    docker.create_args = ["--init", *flags]
  end
end

# The permissions of the service dynamocs-full in compose.yaml, which the tests need. On macOS and Windows, /dev/fuse is
# in Docker's own virtual machine.
def flags_for_local_faults
  has_fuse = File.exist?("/dev/fuse") || !Vagrant::Util::Platform.linux?
  ["--security-opt=seccomp=unconfined", "--security-opt=apparmor=unconfined", *("--device=/dev/fuse" if has_fuse)]
end

# A container avoids the setting `private_network`, on which Vagrant before 2.4.2 crashes with Docker 25.
def join_cluster(machine, address, *container_flags)
  return machine.vm.network("private_network", ip: address) if BOX

  prepare_docker(machine, "Preparing the network #{DOCKER_NAME}") do |driver|
    driver.create_network(DOCKER_NAME, ["--subnet", SUBNET]) unless driver.existing_named_network?(DOCKER_NAME)
  end
  use_container(machine, "--network=#{DOCKER_NAME}", "--ip=#{address}", *container_flags)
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
  config.vm.box = BOX
  config.vm.box_url = ENV["DYNAMOCS_BOX_URL"] if ENV["DYNAMOCS_BOX_URL"]
  config.vm.synced_folder ".", "/vagrant", disabled: true

  config.vm.define "default", primary: true do |machine|
    machine.vm.hostname = "dynamocs"
    use_container(machine, *flags_for_local_faults) unless BOX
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
      join_cluster(machine, address, "--cap-add=NET_ADMIN") # partitions change the container's own firewall
      set_size(machine, cpus: 1, memory_mb: 768)
      machine.vm.provision "shell", name: "node", privileged: false, path: "cmake/vagrant_node.sh",
        env: { "PUBLIC_KEY" => cluster_key(".pub") }
    end
  end

  config.vm.define "control", autostart: false do |machine|
    machine.vm.hostname = "control"
    join_cluster(machine, CONTROL_ADDRESS)
    copy_tree(machine)
    machine.vm.provision "shell", name: "ssh", privileged: false, path: "cmake/vagrant_control.sh", args: NODE_ADDRESSES,
      env: { "PRIVATE_KEY" => cluster_key("") }, sensitive: true
    machine.vm.provision "shell", name: "README", privileged: false, inline: <<~COMMANDS
      set -e
      cd dynamocs
      bin/harness run --workload cart --nemesis partition --hosts ~/hosts
    COMMANDS
  end
end
