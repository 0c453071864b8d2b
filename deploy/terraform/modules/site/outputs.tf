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
      sip   = module.node[name].sip
      api   = module.node[name].api
    } }
  }, var.callers.namespace == "" ? {} : { namespace = var.callers.namespace })
}

output "openings" {
  description = "What a firewall lets in, and from whom: callers; nodes, by the addresses that callers reach them by; cluster, the same machines by their own addresses; operators."
  value = [
    { what = "SIP", protocol = "udp", from = 5060, to = 5060, sources = ["callers", "nodes"] },
    { what = "SIP over TCP", protocol = "tcp", from = 5060, to = 5060, sources = ["callers", "nodes"] },
    { what = "RTP", protocol = "udp", from = local.rtp.from, to = local.rtp.to, sources = ["callers", "nodes"] },
    { what = "RPC, Raft, gossip", protocol = "tcp", from = 7940, to = 7943, sources = ["cluster"] },
    { what = "gossip", protocol = "udp", from = 7942, to = 7943, sources = ["cluster"] },
    { what = "API, health, metrics", protocol = "tcp", from = 8080, to = 8080, sources = ["operators"] },
  ]
}
