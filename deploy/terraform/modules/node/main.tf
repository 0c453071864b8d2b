# What one node is told, in the forms that machines and containers want it. Nothing is made
# here: a lab gives it to whatever runs the node.

locals {
  domain = lookup(var.settings, "domain", "") != ""
  https  = local.domain || lookup(var.settings, "tls-cert", "") != ""

  # The node's own addresses, unless var.settings names others. With HTTPS, the API is open to browsers, so health and
  # metrics move to a port of their own. Ports never depend on public_address, which a plan may not know yet.
  listeners = merge(
    { sip = "${var.address}:5060", cluster = "${var.address}:7940", http = "${var.address}:${local.domain ? 443 : 8080}" },
    local.https ? { monitoring = "${var.address}:8081" } : {},
    { for key, value in var.settings : key => value if contains(["sip", "cluster", "http", "monitoring"], key) },
  )
  listening = { for key, value in local.listeners : key => regex("^(?P<host>[^,]*):(?P<port>[0-9]+)(?:,|$)", value) if value != "" }
  port      = { for key, l in local.listening : key => tonumber(l.port) }
  host      = { for key, l in local.listening : key => contains(["0.0.0.0", "[::]"], l.host) ? var.address : l.host }
  loopback  = { for key, l in local.listening : key => can(regex("^(127\\.|localhost$|\\[::1\\]$)", l.host)) }
  sip_tls   = tonumber(lookup(var.settings, "sip-tls", local.domain ? "5061" : "0"))
  rtp       = [for port in split("-", lookup(var.settings, "rtp", "20000-29999")) : tonumber(port)]
  metrics   = contains(keys(local.port), "monitoring") ? "monitoring" : "http"

  # The service address, followed by its public one if it has one.
  service = var.service_address == null ? [] : compact([var.service_address.address, var.service_address.public])

  # Behind a 1:1 NAT the node listens at its own address, and tells callers from outside the public one.
  settings = merge({ for key, value in {
    site            = var.site
    node            = var.name
    sip             = local.listeners.sip
    public          = var.public_address
    cluster         = local.listeners.cluster
    monitoring      = lookup(local.listeners, "monitoring", "")
    founders        = join(",", var.founders)
    join            = join(",", var.join)
    store-region    = var.store_region
    service-address = join("=", local.service)
  } : key => value if value != "" }, var.settings)

  # A virtual machine has the package's user and folders.
  machine = merge({
    http        = local.listeners.http
    data        = "/var/lib/conclave"
    cluster-dir = "/etc/conclave/cluster"
    store-file  = "/etc/conclave/store-url"
  }, local.settings)

  low_ports = anytrue([for port in concat(values(local.port), [local.sip_tls]) : port > 0 && port < 1024])
  unit_files = !local.low_ports ? {} : {
    "/etc/systemd/system/conclave.service.d/low-ports.conf" = <<-END
      [Service]
      CapabilityBoundingSet=CAP_NET_BIND_SERVICE
      AmbientCapabilities=CAP_NET_BIND_SERVICE
    END
  }

  grant_privileges = var.service_address == null && lookup(var.settings, "service-address", "") == "" ? "" : <<-END
    mkdir -p /etc/systemd/system/conclave.service.d
    ln -sf /usr/share/conclave/service-addresses.conf /etc/systemd/system/conclave.service.d/
    systemctl daemon-reload
  END

  openings = concat(
    [
      { what = "SIP", protocol = "udp", from = local.port.sip, to = local.port.sip, sources = ["callers", "cluster"] },
      { what = "SIP over TCP", protocol = "tcp", from = local.port.sip, to = local.port.sip, sources = ["callers", "cluster"] },
      { what = "RTP", protocol = "udp", from = local.rtp[0], to = local.rtp[1], sources = ["callers", "cluster"] },
      { what = "RPC, Raft, gossip", protocol = "tcp", from = local.port.cluster, to = local.port.cluster + 3, sources = ["cluster"] },
      { what = "gossip", protocol = "udp", from = local.port.cluster + 2, to = local.port.cluster + 3, sources = ["cluster"] },
    ],
    local.sip_tls == 0 ? [] : [
      { what = "SIP over TLS", protocol = "tcp", from = local.sip_tls, to = local.sip_tls, sources = ["callers", "cluster"] },
    ],
    # Others than operators get the API's port only with TLS, and only while metrics, which need no token, are elsewhere.
    # "web" is a source of its own, so that a domain's CA and browsers can be let in without opening SIP to them.
    local.loopback.http ? [] : [{
      what     = local.metrics == "http" ? "API, health, metrics" : "API, portal, WebSocket"
      protocol = "tcp", from = local.port.http, to = local.port.http
      sources  = local.https && local.metrics != "http" ? ["callers", "web", "operators"] : ["operators"]
    }],
    [for key in ["monitoring"] : { what = "health, metrics", protocol = "tcp", from = local.port[key], to = local.port[key], sources = ["operators"] }
    if !lookup(local.loopback, key, true)],
  )

  secrets = merge({ "store-url" = var.store }, { for name, text in var.credentials : "cluster/${name}" => text })

  # They may come later than the machine: it asks until they are there.
  read_secrets = var.secrets_from == "" ? "" : <<-END
    (
      umask 077
      for file in ${join(" ", keys(local.secrets))}; do
        until { ${replace(replace(var.secrets_from, "%n", var.name), "%f", "$file")}; } >"/etc/conclave/$file"; do sleep 5; done
      done
    )
  END
}
