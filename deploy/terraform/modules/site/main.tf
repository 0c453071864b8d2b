# The nodes of a site, which begin its Raft group together.

locals {
  nodes   = { for i, address in var.addresses : "${var.name}-${i + 1}" => address }
  public  = { for i, address in var.public_addresses : "${var.name}-${i + 1}" => address }
  service = { for i, address in var.service_addresses : "${var.name}-${i + 1}" => address }

  # A node tells callers from private networks its own address, and others the public one.
  private_callers = can(regex("^(10|192\\.168|172\\.(1[6-9]|2[0-9]|3[01]))\\.", var.callers.address))
}

module "node" {
  source   = "../node"
  for_each = local.nodes

  site            = var.name
  name            = each.key
  address         = each.value
  public_address  = lookup(local.public, each.key, "")
  service_address = lookup(local.service, each.key, null)
  founders        = keys(local.nodes)
  join            = [for j in var.join : j if j != "${each.value}:7940"]
  store           = var.store
  store_region    = var.store_region
  settings        = var.settings
  credentials     = lookup(var.credentials, each.key, {})
  package         = var.package
  time_servers    = var.time_servers
  secrets_from    = var.secrets_from
}
