variables {
  name      = "paris"
  addresses = ["10.2.0.11", "10.2.0.12", "10.2.0.13"]
  join      = ["10.1.0.11:7940", "10.2.0.11:7940"]
  store     = "postgresql://conclave:secret@10.1.0.200/conclave"
  network   = "10.2.0.0/16"
  callers   = { address = "192.0.2.8" }
}

run "nodes_begin_the_site_together" {
  command = plan
  assert {
    condition     = alltrue([for n in values(output.nodes) : n.environment.CONCLAVE_FOUNDERS == "paris-1,paris-2,paris-3"])
    error_message = "the founders are not the same at all nodes"
  }
  assert {
    condition     = output.nodes["paris-1"].environment.CONCLAVE_JOIN == "10.1.0.11:7940" && output.nodes["paris-2"].environment.CONCLAVE_JOIN == "10.1.0.11:7940,10.2.0.11:7940"
    error_message = "a node looks for itself"
  }
}

run "the_inventory_tells_how_to_reach_the_hosts" {
  command = plan
  variables {
    reach = "ssh admin@%s sudo"
  }
  assert {
    condition     = output.inventory.nodes["paris-2"] == { reach = "ssh admin@10.2.0.12 sudo", sip = "10.2.0.12:5060", api = "http://10.2.0.12:8080" }
    error_message = "the inventory is wrong"
  }
}

run "few_ports_for_audio" {
  command = plan
  variables {
    settings         = { rtp = "30000-30007" }
    public_addresses = ["203.0.113.1", "203.0.113.2", "203.0.113.3"]
    package          = { url = "https://example.org/conclave.deb", sha256 = sha256("") }
  }
  assert {
    condition     = [for o in output.openings : "${o.from}-${o.to}" if o.what == "RTP"] == ["30000-30007"]
    error_message = "the firewall opens other ports than the nodes use"
  }
  assert {
    condition     = yamldecode(output.nodes["paris-2"].configuration).rtp == "30000-30007" && output.sip_endpoints["paris-2"] == "203.0.113.2:5060"
    error_message = "a node has other ports or another public address"
  }
}

run "mistakes_are_told" {
  command = plan
  variables {
    addresses = []
    network   = "10.2.0.0"
    callers   = { address = "here" }
  }
  expect_failures = [var.addresses, var.network, var.callers]
}

run "each_node_gets_its_service_address" {
  command = plan
  variables {
    addresses         = ["10.1.0.11", "10.1.0.12"]
    service_addresses = [{ address = "10.1.0.101" }, { address = "10.1.0.102" }]
  }
  assert {
    condition     = values(output.service_endpoints) == ["10.1.0.101:5060", "10.1.0.102:5060"]
    error_message = "the service addresses are wrong"
  }
}

run "a_missing_service_address_is_refused" {
  command = plan
  variables {
    addresses         = ["10.1.0.11", "10.1.0.12"]
    service_addresses = [{ address = "10.1.0.101" }]
  }
  expect_failures = [output.service_endpoints]
}
