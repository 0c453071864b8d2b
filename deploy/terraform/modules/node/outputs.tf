output "environment" {
  description = "The node's settings as environment variables, for a container; the URL of the database is among them."
  value = merge({ for key, value in local.settings : "CONCLAVE_${upper(replace(key, "-", "_"))}" => value },
  { CONCLAVE_STORE = var.store })
  sensitive = true
}

output "configuration" {
  description = "The node's settings as the file /etc/conclave/node.yaml."
  value       = yamlencode(local.machine)
}

output "cloud_init" {
  description = "User data of a virtual machine with Debian: it installs the package and starts the node. It has secrets in it unless there is secrets_from."
  sensitive   = true
  value = var.package == null ? null : join("\n", ["#cloud-config", yamlencode({
    package_update = true
    packages       = ["ca-certificates", "curl", "iproute2", "nftables"] # chaos tests use the last two
    ntp            = { enabled = true, ntp_client = "chrony", servers = var.time_servers }
    write_files = concat(
      [{ path = "/etc/conclave/node.yaml", permissions = "0644", content = yamlencode(local.machine) }],
      [for path, text in local.unit_files : { path = path, permissions = "0644", content = text }],
      [for name, text in var.secrets_from == "" ? local.secrets : {} : { path = "/etc/conclave/${name}", permissions = "0600", content = text }],
    )
    # One script, so that nothing is installed whose sum is wrong. The configuration above is
    # there before the package, and stays.
    runcmd = [["sh", "-euc", <<-END
      curl --fail --location --retry 10 --output /tmp/conclave.deb '${var.package.url}'
      echo '${var.package.sha256}  /tmp/conclave.deb' | sha256sum --check
      apt-get install -y -o Dpkg::Options::=--force-confold /tmp/conclave.deb
      mkdir -p /etc/conclave/cluster
      ${local.read_secrets}
      chown -R conclave: /etc/conclave/cluster /etc/conclave/store-url
      ${local.grant_privileges}
      systemctl enable --now conclave
    END
    ]]
  })])
}

output "secrets" {
  description = "What nobody else may read, by its file in /etc/conclave."
  sensitive   = true
  value       = local.secrets
}

output "rtp" {
  description = "The first and the last of the node's ports for audio."
  value       = { from = local.rtp[0], to = local.rtp[1] }
}

output "sip" {
  description = "HOST:PORT that the node takes calls at."
  value       = "${coalesce(var.public_address, lookup(var.settings, "public", ""), local.host.sip)}:${local.port.sip}"
}

output "service_sip" {
  description = "HOST:PORT for calls over UDP at the service address; null without one."
  value       = var.service_address == null ? null : "${reverse(local.service)[0]}:${local.port.sip}"
}

output "private_sip" {
  description = "The same for callers in the node's own network."
  value       = "${local.host.sip}:${local.port.sip}"
}

output "api" {
  description = "URL of the node's API."
  value       = "${local.https ? "https" : "http"}://${local.host.http}:${local.port.http}"
}

output "metrics" {
  description = "HOST:PORT of the node's health and metrics."
  value       = "${local.host[local.metrics]}:${local.port[local.metrics]}"
}

output "openings" {
  description = "The ports that a firewall must open for these settings, and for whom: callers, web (browsers, and the CA of a domain), cluster (other nodes) or operators."
  value       = local.openings
}
