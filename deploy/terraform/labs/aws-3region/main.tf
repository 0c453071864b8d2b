# Three regions, each with a site of Conclave and a machine of CockroachDB. Nodes reach one
# another and the database through peered networks. Callers use the nodes' elastic addresses.

locals {
  names     = sort(keys(var.sites))
  addresses = { for site, s in var.sites : site => [for n in range(var.nodes_per_site) : cidrhost(s.network, 11 + n)] }
  databases = { for site, s in var.sites : site => cidrhost(s.network, 200) }
  nodes = merge([for site, addresses in local.addresses : {
    for n, address in addresses : "${site}-${n + 1}" => { site = site, region = var.sites[site].region, address = address }
  }]...)
  time_servers = ["169.254.169.123"] # Amazon's, in every region
  credentials = { for name, node in local.nodes : name => merge(
    { for f in fileset("${var.cluster_dir}/${name}", "*") : f => file("${var.cluster_dir}/${name}/${f}") },
    { "database-ca.crt" = file("${var.database_dir}/${node.site}/ca.crt") },
  ) }
}

locals {
  standby = { for i, site in keys(var.sites) : site => element(keys(var.sites), i + 1) }
}

module "site" {
  source   = "../../modules/site"
  for_each = var.sites

  name              = each.key
  network           = each.value.network
  addresses         = local.addresses[each.key]
  public_addresses  = [for n in range(var.nodes_per_site) : aws_eip.node["${each.key}-${n + 1}"].public_ip]
  service_addresses = local.service_addresses[each.key]
  join              = [for addresses in values(local.addresses) : "${addresses[0]}:7940"]
  store             = module.database.dsn[each.value.region]
  store_region      = each.value.region
  credentials       = { for name, files in local.credentials : name => files if local.nodes[name].site == each.key }
  settings          = merge({ standby-site = local.standby[each.key] }, local.service_settings, var.settings)
  package           = var.package
  time_servers      = local.time_servers
  secrets_from      = "${local.read_secret} --name /${var.name}/%n/%f"
  reach             = "ssh admin@%s sudo"
  callers           = { address = local.databases[each.key] }
}

module "database" {
  source = "../../modules/cockroachdb"

  members        = { for site, address in local.databases : site => { address = address, region = var.sites[site].region } }
  primary_region = var.sites[local.names[0]].region
  release        = var.database_release
  credentials    = { for site in local.names : site => { for f in fileset("${var.database_dir}/${site}", "*") : f => file("${var.database_dir}/${site}/${f}") } }
  password       = var.database_password
  licence        = var.database_licence
  time_servers   = local.time_servers
  secrets_from   = "${local.read_secret} --name /${var.name}/%n-database/%f"
}

module "observability" {
  source  = "../../modules/observability"
  targets = { for site, s in module.site : site => s.metrics_addresses }
}

data "aws_ami" "debian" {
  for_each    = var.sites
  region      = each.value.region
  owners      = ["136693071363"] # Debian
  most_recent = true
  filter {
    name   = "name"
    values = ["debian-13-amd64-*"]
  }
}

resource "aws_key_pair" "operators" {
  for_each   = var.sites
  region     = each.value.region
  key_name   = var.name
  public_key = var.ssh_key
}

locals {
  # A machine of each kind: Prometheus is at the first site.
  machines = merge(
    { for name, n in local.nodes : name => merge(n, {
      type = var.node_type, disk = 50, group = "node", user_data = module.site[n.site].nodes[name].cloud_init
    }) },
    { for site, address in local.databases : "${site}-database" => {
      site = site, region = var.sites[site].region, address = address,
      type = var.database_type, disk = 200, group = "database", user_data = module.database.cloud_init[site]
    } },
    { prometheus = {
      site = local.names[0], region = var.sites[local.names[0]].region, address = cidrhost(var.sites[local.names[0]].network, 201),
      type = "t3.small", disk = 50, group = "prometheus", user_data = module.observability.cloud_init
    } },
  )
}

resource "aws_instance" "machine" {
  for_each = toset(concat(keys(local.nodes), [for site in local.names : "${site}-database"], ["prometheus"]))

  region                 = local.machines[each.key].region
  ami                    = data.aws_ami.debian[local.machines[each.key].site].id
  instance_type          = local.machines[each.key].type
  subnet_id              = aws_subnet.site[local.machines[each.key].site].id
  private_ip             = local.machines[each.key].address
  vpc_security_group_ids = [for id in local.groups_of["${local.machines[each.key].site}/${local.machines[each.key].group}"] : aws_security_group.machine[id].id]
  key_name               = aws_key_pair.operators[local.machines[each.key].site].key_name
  user_data_base64       = base64gzip(local.machines[each.key].user_data)
  iam_instance_profile   = try(aws_iam_instance_profile.machine[each.key].name, null)
  tags                   = { Name = each.key }

  metadata_options {
    http_tokens = "required"
  }
  root_block_device {
    volume_type = "gp3"
    volume_size = local.machines[each.key].disk
    encrypted   = true
  }
  # A machine has data: it is not made anew because Debian has a newer image, or a certificate
  # was renewed. User data is read at the first start alone.
  lifecycle {
    ignore_changes = [ami, user_data_base64]
  }
  depends_on = [aws_route.internet]
}
