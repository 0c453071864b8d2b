output "sip_endpoints" {
  description = "HOST:PORT of each node for SIP."
  value       = merge([for s in values(module.site) : s.sip_endpoints]...)
}

output "service_endpoints" {
  description = "HOST:PORT of each node's service address, for SIP over UDP."
  value       = merge([for s in values(module.site) : s.service_endpoints]...)
}

output "api_addresses" {
  description = "URL of each node's API, from inside the three networks."
  value       = merge([for s in values(module.site) : s.api_addresses]...)
}

output "ssh" {
  description = "Address for SSH of each machine; the user is admin."
  value       = merge({ for name, m in aws_instance.machine : name => m.public_ip }, { for name, eip in aws_eip.node : name => eip.public_ip })
}

output "dsn" {
  description = "URL of the database, by region."
  value       = module.database.dsn
  sensitive   = true
}

output "inventory" {
  description = "The file for `conclave chaos run --inventory`, to be run at the machine of a database; add the token that `conclave init` prints."
  sensitive   = true
  value = yamlencode({
    store    = module.database.dsn[var.sites[local.names[0]].region]
    database = local.databases[local.names[0]]
    sites    = { for site, s in module.site : site => s.inventory }
  })
}
