# What one node is told, in the forms that machines and containers want it. Nothing is made
# here: a lab gives it to whatever runs the node.

locals {
  callers_reach = coalesce(var.public_address, var.address) # is written into SIP and SDP
  rtp           = lookup(var.settings, "rtp", "20000-29999")

  settings = merge({ for key, value in {
    site         = var.site
    node         = var.name
    sip          = "${local.callers_reach}:5060"
    cluster      = "${var.address}:7940"
    founders     = join(",", var.founders)
    join         = join(",", var.join)
    store-region = var.store_region
  } : key => value if value != "" }, var.settings)

  # A virtual machine has the package's user and folders.
  machine = merge(local.settings, {
    http        = "${var.address}:8080"
    data        = "/var/lib/conclave"
    cluster-dir = "/etc/conclave/cluster"
    store-file  = "/etc/conclave/store-url"
  })

  # The node listens at the public address, so the machine has it too, and what the cloud has
  # translated is translated back: the same way for all packets, without a table of them.
  own_address      = <<-END
    #!/usr/sbin/nft -f
    table ip conclave_address
    delete table ip conclave_address
    table ip conclave_address {
      chain in {
        type filter hook prerouting priority raw
        ip daddr ${var.address} udp dport { 5060, ${local.rtp} } ip daddr set ${local.callers_reach}
        ip daddr ${var.address} tcp dport 5060 ip daddr set ${local.callers_reach}
      }
      chain out {
        type filter hook postrouting priority srcnat
        oif != "lo" ip saddr ${local.callers_reach} ip saddr set ${var.address}
      }
    }
  END
  own_address_unit = <<-END
    [Unit]
    Description=The address that callers reach this node by
    Before=conclave.service
    [Service]
    Type=oneshot
    RemainAfterExit=yes
    ExecStart=/usr/sbin/ip address replace ${local.callers_reach}/32 dev lo
    ExecStart=/usr/sbin/nft -f /etc/conclave/address.nft
    [Install]
    WantedBy=multi-user.target
  END
  public_files = var.public_address == "" ? {} : {
    "/etc/conclave/address.nft"                    = local.own_address
    "/etc/systemd/system/conclave-address.service" = local.own_address_unit
  }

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
