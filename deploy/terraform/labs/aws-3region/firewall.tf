# Only what the modules ask for is let in, and SSH of operators.

locals {
  networks = [for s in values(var.sites) : s.network]
  sources = {
    callers   = distinct(var.callers)
    web       = distinct(var.web != null ? var.web : lookup(var.settings, "domain", "") != "" ? ["0.0.0.0/0"] : [])
    cluster   = local.networks
    operators = local.networks
    ssh       = distinct(var.operators)
  }

  ssh = [{ what = "SSH", protocol = "tcp", from = 22, to = 22, sources = ["ssh"] }]
  openings = {
    node       = concat(module.site[local.names[0]].openings, local.ssh)
    database   = concat(module.database.openings, local.ssh)
    prometheus = local.ssh
  }

  # The rules of each kind of machine. Those of callers come last, so a new network of theirs moves no other rule.
  rules_of = { for kind, openings in local.openings : kind => flatten([
    for source in ["cluster", "operators", "ssh", "web", "callers"] : [for network in local.sources[source] : [
      for o in openings : merge(o, { network = network }) if contains(o.sources, source)
    ]]
  ]) }
  # A security group holds a limited number of rules, so a machine has as many groups as its rules need.
  parts_of = { for kind, rules in local.rules_of : kind => chunklist(rules, var.quotas.rules_per_group) }

  groups = merge([for pair in concat(setproduct(local.names, ["node", "database"]), [[local.names[0], "prometheus"]]) : {
    for i, rules in local.parts_of[pair[1]] : "${pair[0]}/${pair[1]}${i == 0 ? "" : "-${i + 1}"}" => { site = pair[0], kind = pair[1], rules = rules }
  }]...)

  groups_of = { for id, g in local.groups : "${g.site}/${g.kind}" => id... }

  # A network may be that of callers and of the cluster, and AWS refuses a rule that its group has already.
  rules = { for id, same in merge([for group, g in local.groups : {
    for r in g.rules : "${group}/${r.protocol}/${r.from}/${r.network}" => merge(r, { group = group })...
  }]...) : id => same[0] }
}

resource "aws_security_group" "machine" {
  for_each    = local.groups
  region      = var.sites[each.value.site].region
  vpc_id      = aws_vpc.site[each.value.site].id
  name        = "${var.name}-${split("/", each.key)[1]}"
  description = "Conclave: ${each.value.kind}"

  lifecycle {
    precondition {
      condition     = length(local.parts_of[each.value.kind]) <= var.quotas.groups_per_interface
      error_message = "callers, web, operators: a ${each.value.kind} needs ${length(local.rules_of[each.value.kind])} firewall rules, and has room for ${var.quotas.groups_per_interface} groups of ${var.quotas.rules_per_group}. Name fewer, larger networks; or have AWS raise these quotas, then set quotas."
    }
  }
}

resource "aws_vpc_security_group_ingress_rule" "in" {
  for_each          = local.rules
  region            = var.sites[local.groups[each.value.group].site].region
  security_group_id = aws_security_group.machine[each.value.group].id
  description       = each.value.what
  ip_protocol       = each.value.protocol
  from_port         = each.value.from
  to_port           = each.value.to
  cidr_ipv4         = each.value.network
}

resource "aws_vpc_security_group_egress_rule" "out" {
  for_each          = local.groups
  region            = var.sites[each.value.site].region
  security_group_id = aws_security_group.machine[each.key].id
  ip_protocol       = "-1"
  cidr_ipv4         = "0.0.0.0/0"
}
