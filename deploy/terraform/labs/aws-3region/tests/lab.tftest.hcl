# The lab without the cloud: what it would make is looked at.
mock_provider "aws" {
  mock_resource "aws_eip" {
    defaults = { public_ip = "203.0.113.10" }
  }
  mock_data "aws_ami" {
    defaults = { id = "ami-0123456789abcdef0" }
  }
}

variables {
  nodes_per_site    = 1
  callers           = ["192.0.2.0/24"]
  operators         = ["198.51.100.7/32"]
  ssh_key           = "ssh-ed25519 AAAA"
  package           = { url = "https://example.com/conclave.deb", sha256 = "0000000000000000000000000000000000000000000000000000000000000000" }
  cluster_dir       = "./tests/testdata/cluster"
  database_release  = { url = "https://example.com/cockroach.tgz", sha256 = "0000000000000000000000000000000000000000000000000000000000000000" }
  database_dir      = "./tests/testdata/database"
  database_password = "a-long-password"
}

# Before anything exists, the elastic addresses are unknown. No count of resources may depend on them.
run "the_first_plan_works" {
  command = plan
}

run "sites_are_joined" {
  command = apply
  assert {
    condition     = length(aws_vpc_peering_connection.pair) == 3 && length(aws_route.peer) == 6
    error_message = "not every site has a way to every other"
  }
  assert {
    condition     = output.sip_endpoints["paris-1"] == "203.0.113.10:5060" && output.api_addresses["paris-1"] == "http://10.2.0.11:8080"
    error_message = "callers do not get the elastic address, or the API is not inside"
  }
  assert {
    condition     = alltrue([for m in values(aws_instance.machine) : length(m.user_data_base64) < 16384 * 4 / 3])
    error_message = "user data is longer than the cloud takes"
  }
}

run "each_machine_reads_its_own_secrets" {
  command = apply
  assert {
    condition = (aws_ssm_parameter.secret["paris-1/cluster/node.key"].type == "SecureString" &&
    contains(keys(aws_ssm_parameter.secret), "paris-database/node.crt") && !contains(keys(aws_ssm_parameter.secret), "prometheus/node.key"))
    error_message = "a secret is missing"
  }
  assert {
    condition = alltrue([for name, p in aws_iam_role_policy.secrets :
    endswith(jsondecode(p.policy).Statement[0].Resource, "/${name}/*") && aws_instance.machine[name].iam_instance_profile != null])
    error_message = "a machine may read the secrets of others, or not its own"
  }
}

run "only_what_is_needed_is_open" {
  command = apply
  assert {
    condition = alltrue([for r in values(aws_vpc_security_group_ingress_rule.in) :
    contains([5060, 20000], r.from_port) || r.cidr_ipv4 != "192.0.2.0/24"])
    error_message = "callers reach more than SIP and RTP"
  }
  assert {
    condition = alltrue([for r in values(aws_vpc_security_group_ingress_rule.in) :
    startswith(r.cidr_ipv4, "10.") if contains([7940, 7942, 8080, 26257], r.from_port)])
    error_message = "the cluster, the API or the database can be reached from outside"
  }
}

run "a_domain_opens_only_https_to_everybody" {
  command = plan
  variables {
    settings = { domain = "meet.example.com" }
  }
  assert {
    condition = [for id, r in aws_vpc_security_group_ingress_rule.in : "${id}-${r.to_port}" if r.cidr_ipv4 == "0.0.0.0/0"] == [
    for site in ["frankfurt", "paris", "stockholm"] : "${site}/node/tcp/443/0.0.0.0/0-443"]
    error_message = "everybody reaches more or less than the nodes' port 443"
  }
}

run "web_limits_https" {
  command = plan
  variables {
    settings = { domain = "meet.example.com" }
    web      = ["203.0.113.0/24"]
  }
  assert {
    condition = (toset([for r in values(aws_vpc_security_group_ingress_rule.in) : r.cidr_ipv4 if r.from_port == 443 && !startswith(r.cidr_ipv4, "10.")]) ==
    toset(["192.0.2.0/24", "203.0.113.0/24"]))
    error_message = "HTTPS is not open to just callers and web"
  }
}

run "an_own_certificate_opens_nothing_to_everybody" {
  command = plan
  variables {
    settings = { http = "0.0.0.0:443", tls-cert = "/etc/conclave/cluster/tls.crt" }
  }
  assert {
    condition     = !contains(values(aws_vpc_security_group_ingress_rule.in)[*].cidr_ipv4, "0.0.0.0/0")
    error_message = "a port is open to everybody"
  }
}

run "ec2_accepts_the_descriptions" {
  command = plan
  assert {
    condition = alltrue([for r in concat(values(aws_vpc_security_group_ingress_rule.in)[*].description, values(aws_security_group.machine)[*].description) :
    can(regex("^[a-zA-Z0-9. _:/()#,@\\[\\]+=&;{}!$*-]{1,255}$", r))])
    error_message = "a description has a character that EC2 refuses"
  }
}

run "many_callers_fit_into_the_quotas" {
  command = apply
  variables {
    callers  = concat([for i in range(30) : "192.0.2.${i}/32"], ["10.1.0.0/16"])
    settings = { sip-tls = "5061" }
  }
  assert {
    condition = alltrue([for group in keys(aws_security_group.machine) :
    length([for id in keys(aws_vpc_security_group_ingress_rule.in) : id if startswith(id, "${group}/")]) <= 60])
    error_message = "a security group has more than 60 rules"
  }
  assert {
    condition     = length([for r in values(aws_vpc_security_group_ingress_rule.in) : r if r.from_port == 5061 && startswith(r.cidr_ipv4, "192.")]) == 3 * 30
    error_message = "not all callers reach SIP over TLS at all sites"
  }
  assert {
    condition = (local.groups_of["paris/node"] == ["paris/node", "paris/node-2", "paris/node-3"] &&
    aws_instance.machine["paris-1"].vpc_security_group_ids == toset([for id in local.groups_of["paris/node"] : aws_security_group.machine[id].id]))
    error_message = "a machine lacks one of its groups"
  }
}

run "each_site_has_the_next_as_its_standby" {
  command = apply
  assert {
    condition     = [for name, s in module.site : yamldecode(s.nodes["${name}-1"].configuration).standby-site] == ["paris", "stockholm", "frankfurt"]
    error_message = "the standby sites form no ring"
  }
}

run "service_addresses_are_opt_in" {
  command = plan
  assert {
    condition     = length(aws_eip.service) + length(aws_iam_role_policy.service_addresses) + length(output.service_endpoints) == 0
    error_message = "the lab has service addresses by default"
  }
}

run "service_addresses_can_be_planned" {
  command = plan
  variables {
    service_addresses = true
  }
}

run "service_addresses_move_within_a_site" {
  command = apply
  variables {
    service_addresses = true
  }
  assert {
    condition = (yamldecode(module.site["paris"].nodes["paris-1"].configuration).service-address == "10.2.0.101=203.0.113.10" &&
    endswith(yamldecode(module.site["paris"].nodes["paris-1"].configuration).service-hook, "/service-hook-aws"))
    error_message = "a node lacks its service address, or the hook"
  }
  assert {
    condition     = output.service_endpoints["paris-1"] == "203.0.113.10:5060"
    error_message = "callers do not get the elastic address"
  }
  assert {
    condition = (keys(aws_iam_role_policy.service_addresses) == ["frankfurt-1", "paris-1", "stockholm-1"] &&
      jsondecode(aws_iam_role_policy.service_addresses["paris-1"].policy).Statement[0].Resource == [
        "arn:aws:ec2:eu-west-3:*:network-interface/${aws_instance.machine["paris-1"].primary_network_interface_id}",
        "arn:aws:ec2:eu-west-3:*:elastic-ip/${aws_eip.service["paris-1"].allocation_id}",
    ])
    error_message = "a machine may move other addresses than those of its site's nodes"
  }
}

run "too_many_service_addresses_are_refused" {
  command = plan
  variables {
    service_addresses = true
    nodes_per_site    = 3
  }
  expect_failures = [aws_eip.service]
}

run "too_many_callers_are_refused" {
  command = plan
  variables {
    callers = [for i in range(100) : "192.0.2.${i}/32"]
  }
  expect_failures = [aws_security_group.machine]
}

run "too_many_nodes_are_refused" {
  command = plan
  variables {
    nodes_per_site = 6
  }
  expect_failures = [aws_eip.node]
}

run "mistakes_are_told" {
  command = plan
  variables {
    callers   = []
    web       = ["everybody"]
    operators = ["0.0.0.0/0"]
    node_type = "t3.large"
    ssh_key   = "id_ed25519"
  }
  expect_failures = [var.callers, var.web, var.operators, var.node_type, var.ssh_key]
}
