variables {
  site     = "munich"
  name     = "munich-1"
  address  = "10.1.0.11"
  founders = ["munich-1", "munich-2"]
  join     = ["10.1.0.12:7940"]
  store    = "postgresql://conclave:secret@10.1.0.200/conclave"
  package  = { url = "https://example.com/conclave.deb", sha256 = "0000000000000000000000000000000000000000000000000000000000000000" }
}

run "a_container_gets_its_environment" {
  command = plan
  assert {
    condition = (output.environment.CONCLAVE_SIP == "10.1.0.11:5060" && output.environment.CONCLAVE_FOUNDERS == "munich-1,munich-2" &&
    output.environment.CONCLAVE_STORE == var.store && !contains(keys(output.environment), "CONCLAVE_STORE_REGION"))
    error_message = "the environment is wrong"
  }
}

run "a_machine_gets_files_that_others_cannot_read" {
  command = plan
  variables {
    credentials = { "node.key" = "KEY" }
  }
  assert {
    condition = alltrue([for f in yamldecode(output.cloud_init).write_files :
    f.permissions == "0600" if strcontains(f.content, "secret") || strcontains(f.content, "KEY")])
    error_message = "a secret may be read by all"
  }
  assert {
    condition     = !strcontains(output.configuration, "secret") && yamldecode(output.configuration)["store-file"] == "/etc/conclave/store-url"
    error_message = "the configuration has the database's password in it"
  }
}

run "a_machine_reads_its_secrets_elsewhere" {
  command = plan
  variables {
    credentials  = { "node.key" = "KEY" }
    secrets_from = "vault read '/%n/'%f"
  }
  assert {
    condition     = !strcontains(output.cloud_init, "secret@") && !strcontains(output.cloud_init, "KEY")
    error_message = "user data has secrets in it"
  }
  assert {
    condition     = strcontains(output.cloud_init, "vault read '/munich-1/'$file") && strcontains(output.cloud_init, "in cluster/node.key store-url;")
    error_message = "the machine does not ask for them"
  }
  assert {
    condition     = output.secrets == { "store-url" = var.store, "cluster/node.key" = "KEY" }
    error_message = "they cannot be stored"
  }
}

run "an_elastic_address_is_the_setting_public" {
  command = plan
  variables {
    public_address = "203.0.113.10"
  }
  assert {
    condition     = output.sip == "203.0.113.10:5060" && yamldecode(output.configuration).public == "203.0.113.10"
    error_message = "callers get the private address"
  }
  assert {
    condition     = yamldecode(output.configuration).sip == "10.1.0.11:5060" && yamldecode(output.configuration).cluster == "10.1.0.11:7940"
    error_message = "other nodes get the public address"
  }
}

run "plain_http_is_closed_to_callers" {
  command = plan
  assert {
    condition = [for o in output.openings : "${o.protocol} ${o.from}-${o.to}" if contains(o.sources, "callers")] == [
    "udp 5060-5060", "tcp 5060-5060", "udp 20000-29999"]
    error_message = "callers reach more or less than SIP and RTP"
  }
  assert {
    condition     = output.metrics == "10.1.0.11:8080" && !strcontains(output.cloud_init, "CAP_NET_BIND_SERVICE")
    error_message = "metrics have moved, or the node has a capability that it does not need"
  }
}

run "openings_follow_the_settings" {
  command = plan
  variables {
    settings = { sip-tls = "5061", http = "0.0.0.0:443", tls-cert = "/etc/conclave/cluster/tls.crt", cluster = "10.1.0.11:7000" }
  }
  assert {
    condition     = yamldecode(output.configuration).http == "0.0.0.0:443" && output.api == "https://10.1.0.11:443"
    error_message = "the setting http is overridden"
  }
  assert {
    condition     = [for o in output.openings : o.from if contains(o.sources, "callers")] == [5060, 5060, 20000, 5061, 443]
    error_message = "callers do not reach SIP over TLS and HTTPS"
  }
  assert {
    condition     = [for o in output.openings : "${o.from}-${o.to}" if !contains(o.sources, "callers")] == ["7000-7003", "7002-7003", "8081-8081"]
    error_message = "the cluster's or Prometheus' ports are wrong"
  }
  assert {
    condition     = output.metrics == yamldecode(output.configuration).monitoring && strcontains(output.cloud_init, "AmbientCapabilities=CAP_NET_BIND_SERVICE")
    error_message = "metrics are not where the node serves them, or it cannot bind port 443"
  }
}

run "the_web_reaches_only_https" {
  command = plan
  variables {
    settings = { domain = "meet.example.com" }
  }
  assert {
    condition     = [for o in output.openings : "${o.protocol} ${o.from}-${o.to}" if contains(o.sources, "web")] == ["tcp 443-443"]
    error_message = "the CA reaches more or less than port 443"
  }
}

run "the_web_reaches_no_metrics" {
  command = plan
  variables {
    settings = { tls-cert = "/etc/conclave/cluster/tls.crt", monitoring = "" }
  }
  assert {
    condition     = !contains(flatten(output.openings[*].sources), "web")
    error_message = "a port with metrics is open to the web"
  }
}

run "a_loopback_port_stays_closed" {
  command = plan
  variables {
    settings = { http = "127.0.0.1:8080", monitoring = "0.0.0.0:9100" }
  }
  assert {
    condition     = [for o in output.openings : o.from if contains(o.sources, "operators")] == [9100] && output.metrics == "10.1.0.11:9100"
    error_message = "the operators' ports are wrong"
  }
}

run "privileges_are_opt_in" {
  command = plan
  assert {
    condition     = !strcontains(output.cloud_init, "service-address")
    error_message = "a plain node has a drop-in"
  }
}

run "a_service_address_comes_with_its_drop_in" {
  command = plan
  variables {
    service_address = { address = "10.1.0.101", public = "203.0.113.21" }
  }
  assert {
    condition = (yamldecode(output.configuration).service-address == "10.1.0.101=203.0.113.21" &&
    output.service_sip == "203.0.113.21:5060")
    error_message = "the service address is wrong"
  }
  assert {
    condition     = can(regex("(?s)apt-get install.*service-addresses.conf.*daemon-reload.*enable --now", output.cloud_init))
    error_message = "the node starts without its privileges"
  }
}

run "mistakes_are_told" {
  command = plan
  variables {
    site    = "Munich"
    address = "munich.example"
    store   = "conclave.db"
    join    = ["10.1.0.12"]

    service_address = { address = "10.1.0.101/24" }

    package = { url = "http://example.com/conclave.deb", sha256 = "0" }
  }
  expect_failures = [var.site, var.address, var.store, var.join, var.package, var.service_address]
}
