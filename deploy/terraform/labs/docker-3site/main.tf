# Three sites on one Docker engine. Each site is a network with a router, and the routers
# meet in the network "wan": docker network disconnect takes a site off it.
#
# A place is a container that holds an address and routes, and does nothing else. A node, a
# caller or the database lives in its place's network, which stays when that is killed.

locals {
  # By site: the number in its addresses, its network, and where its router is on the WAN.
  sites = { for i, site in var.sites : site => {
    network = cidrsubnet(var.network, 4, i + 1)
    router  = cidrhost(local.wan, 10 + i)
  } }
  wan      = cidrsubnet(var.network, 4, 0)
  database = cidrhost(local.wan, 200)

  addresses = { for site, s in local.sites : site => [for n in range(var.nodes_per_site) : cidrhost(s.network, 11 + n)] }
  callers   = { for site, s in local.sites : site => cidrhost(s.network, 201) }

  places = merge(concat(
    [for site, addresses in local.addresses : { for n, address in addresses : "${site}-${n + 1}" => { site = site, address = address } }],
    [for site, address in local.callers : { "caller-${site}" = { site = site, address = address } }],
  )...)

  nodes = { for name, place in local.places : name => place if !startswith(name, "caller-") }

  number = "18665552637"
  codes  = { for i, site in var.sites : site => join("", [for digit in range(i + 1, i + 7) : digit]) }
}

module "site" {
  source   = "../../modules/site"
  for_each = local.sites

  name      = each.key
  addresses = local.addresses[each.key]
  network   = each.value.network
  join      = [for addresses in values(local.addresses) : "${addresses[0]}:7940"]
  store     = local.dsn
  callers   = { address = local.callers[each.key], namespace = "${var.name}-caller-${each.key}" }
  reach     = "${abspath(path.module)}/reach ${var.name}-%n"
  settings = merge({
    # All nodes share one machine, on which audio is late at times.
    max-media-load = "0"
    standby-site   = element(var.sites, index(var.sites, each.key) + 1)
  }, var.settings)
}

resource "docker_container" "node" {
  for_each = merge([for site, s in module.site : { for name in keys(s.sip_endpoints) : name => site }]...)

  name         = "${var.name}-${each.key}"
  image        = data.docker_image.node.id
  network_mode = "container:${docker_container.place[each.key].id}"
  env = [for key, value in merge(module.site[each.value].nodes[each.key].environment,
  { CONCLAVE_CLUSTER_DIR = "/cluster" }) : "${key}=${value}"]

  volumes {
    volume_name    = docker_volume.data[each.key].name
    container_path = "/var/lib/conclave"
  }
  volumes {
    volume_name    = docker_volume.cluster[each.key].name
    container_path = "/cluster"
  }
  # A node that is told to stop gives its calls away first. It is ready when it has found
  # others, so nothing waits for one alone: "furnish" waits for all.
  stop_timeout          = 60
  destroy_grace_seconds = 5

  depends_on = [docker_container.prepare]
}

resource "docker_volume" "data" {
  for_each = local.nodes
  name     = "${var.name}-${each.key}"
}

data "docker_image" "node" { name = var.image }
data "docker_image" "lab" { name = var.lab_image }
