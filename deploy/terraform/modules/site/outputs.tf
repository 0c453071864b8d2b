output "nodes" {
  description = "For each node: address, sip, api, environment, configuration, cloud_init, secrets. It has secrets in it."
  sensitive   = true
  value = { for name, address in local.nodes : name => {
    address       = address
    sip           = module.node[name].sip
    api           = module.node[name].api
    environment   = module.node[name].environment
    configuration = module.node[name].configuration
    cloud_init    = module.node[name].cloud_init
    secrets       = module.node[name].secrets
  } }
}

output "sip_endpoints" {
  description = "HOST:PORT of each node for SIP."
  value       = { for name, node in module.node : name => node.sip }
}

output "service_endpoints" {
  description = "HOST:PORT of each node's service address, for SIP over UDP."
  value       = { for name in keys(local.service) : name => module.node[name].service_sip if contains(keys(local.nodes), name) }
  precondition {
    condition     = contains([0, length(var.addresses)], length(var.service_addresses))
    error_message = "service_addresses: give one for each of addresses, or none."
  }
}

output "api_addresses" {
  description = "URL of each node's API."
  value       = { for name, node in module.node : name => node.api }
}

output "inventory" {
  description = "The site as `conclave chaos run --inventory` wants it."
  value = merge({
    callers  = var.callers.address
    networks = [var.network]
    nodes = { for name, address in local.nodes : name => {
      reach = replace(replace(var.reach, "%s", address), "%n", name)
      sip   = local.private_callers ? module.node[name].private_sip : module.node[name].sip
      api   = module.node[name].api
    } }
  }, var.callers.namespace == "" ? {} : { namespace = var.callers.namespace })
}

output "metrics_addresses" {
  description = "HOST:PORT of each node's health and metrics, for the module observability."
  value       = { for name, node in module.node : name => node.metrics }
}

output "openings" {
  description = "The ports that a firewall must open for these settings, and for whom: callers, web (browsers, and the CA of a domain), cluster (other nodes) or operators."
  value       = module.node["${var.name}-1"].openings # all nodes have the same settings
}
