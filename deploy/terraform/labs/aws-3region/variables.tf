variable "name" {
  description = "What everything is tagged with."
  type        = string
  default     = "conclave"
}

variable "sites" {
  description = "The three sites: the region and the network of each. Networks may not overlap."
  type        = map(object({ region = string, network = string }))
  default = {
    frankfurt = { region = "eu-central-1", network = "10.1.0.0/16" }
    paris     = { region = "eu-west-3", network = "10.2.0.0/16" }
    stockholm = { region = "eu-north-1", network = "10.3.0.0/16" }
  }
  validation {
    condition     = length(var.sites) == 3 && length(distinct([for s in values(var.sites) : s.region])) == 3
    error_message = "sites: name three, each in a region of its own: the database goes on without one of three."
  }
  validation {
    condition     = alltrue([for s in values(var.sites) : can(cidrhost(s.network, 1)) && can(regex("^(10\\.[0-9]+|192\\.168|172\\.(1[6-9]|2[0-9]|3[01]))\\.0\\.0/16$", s.network))]) && length(distinct([for s in values(var.sites) : s.network])) == length(var.sites)
    error_message = "sites: give each a private network of its own of the size /16, such as 10.1.0.0/16."
  }
}

variable "nodes_per_site" {
  description = "Nodes of each site. Three go on when any one is gone."
  type        = number
  default     = 3
  validation {
    condition     = var.nodes_per_site >= 1 && var.nodes_per_site <= 9 && floor(var.nodes_per_site) == var.nodes_per_site
    error_message = "nodes_per_site: write a whole number from 1 to 9."
  }
}

variable "service_addresses" {
  description = "Gives each node a service address with a second elastic address, which moves to another node of its site with its calls."
  type        = bool
  default     = false
}

variable "settings" {
  description = "Further keys of docs/operator/configuration.md for all nodes. The firewall follows them."
  type        = map(string)
  default     = {}
}

variable "quotas" {
  description = "The account's quotas in each region, if AWS has raised them above its defaults."
  type = object({
    elastic_addresses    = optional(number, 5)
    rules_per_group      = optional(number, 60)
    groups_per_interface = optional(number, 5)
  })
  default = {}
}

variable "callers" {
  description = "Networks that may call: your carriers' gateways. 0.0.0.0/0 lets scanners in, too."
  type        = list(string)
  validation {
    condition     = length(var.callers) > 0 && alltrue([for c in var.callers : can(cidrnetmask(c))])
    error_message = "callers: name at least one IPv4 network, such as 192.0.2.0/24."
  }
}

variable "web" {
  description = "Networks besides callers that may reach HTTPS, but not SIP. Unset: everybody if settings has a domain, because Let's Encrypt checks it from unpublished addresses; otherwise nobody."
  type        = list(string)
  default     = null
  validation {
    condition     = var.web == null ? true : alltrue([for c in var.web : can(cidrnetmask(c))])
    error_message = "web: write IPv4 networks, such as 0.0.0.0/0."
  }
}

variable "operators" {
  description = "Networks that may log in by SSH. The API is behind that, or reached from inside."
  type        = list(string)
  validation {
    condition     = alltrue([for c in var.operators : can(cidrnetmask(c)) && c != "0.0.0.0/0"])
    error_message = "operators: write IPv4 networks, such as 198.51.100.7/32, and not the whole Internet."
  }
}

variable "ssh_key" {
  description = "Public key of the operators."
  type        = string
  validation {
    condition     = can(regex("^(ssh-|ecdsa-)", var.ssh_key))
    error_message = "ssh_key: write the public key, as it is in id_ed25519.pub."
  }
}

variable "package" {
  description = "Address and SHA-256 of Conclave's Debian package for amd64; deploy/debian/build makes it."
  type        = object({ url = string, sha256 = string })
}

variable "cluster_dir" {
  description = "Folder with the folders that `conclave cluster add` made, one for each node: SITE-1, SITE-2 and so on."
  type        = string
  validation {
    condition     = length(fileset(var.cluster_dir, "*/node.crt")) > 0
    error_message = "cluster_dir: there is no certificate of a node in it; see the README of this folder."
  }
}

variable "database_release" {
  description = "Address and SHA-256 of CockroachDB's archive for linux-amd64: of a version that is maintained, such as 26.2."
  type        = object({ url = string, sha256 = string })
}

variable "database_dir" {
  description = "Folder with the certificates that `cockroach cert` made: in a folder for each site ca.crt, node.crt and node.key, in the first one client.root.crt and client.root.key too."
  type        = string
  validation {
    condition     = length(fileset(var.database_dir, "*/node.crt")) == 3
    error_message = "database_dir: there are not three folders with a node.crt in it; see the README of this folder."
  }
}

variable "database_password" {
  description = "Password of the database's user."
  type        = string
  sensitive   = true
}

variable "database_licence" {
  description = "CockroachDB's licence key; without one it takes only five transactions at once after seven days."
  type        = string
  default     = ""
  sensitive   = true
}

variable "node_type" {
  description = "Machine of a node. BENCHMARKS.md tells how many callers a processor holds; burstable machines (t*) have no steady one."
  type        = string
  default     = "c7i.large"
  validation {
    condition     = !startswith(var.node_type, "t")
    error_message = "node_type: take no burstable machine: audio stops when its credits are used up."
  }
}

variable "database_type" {
  description = "Machine of the database."
  type        = string
  default     = "m7i.large"
}
