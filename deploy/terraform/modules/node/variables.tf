variable "site" {
  description = "Name of the site that the node is at."
  type        = string
  validation {
    condition     = can(regex("^[a-z0-9][a-z0-9-]{0,31}$", var.site))
    error_message = "site: write 1 to 32 lower-case letters, digits and dashes, such as munich."
  }
}

variable "name" {
  description = "Name of the node, unlike that of any other node of any site."
  type        = string
  validation {
    condition     = can(regex("^[a-z0-9][a-z0-9-]{0,62}$", var.name))
    error_message = "name: write 1 to 63 lower-case letters, digits and dashes, such as munich-1."
  }
}

variable "address" {
  description = "IPv4 address of the machine, by which other nodes reach it, and callers too unless it has a public_address."
  type        = string
  validation {
    condition     = can(cidrhost("${var.address}/32", 0))
    error_message = "address: write an IPv4 address, such as 192.0.2.10."
  }
}

variable "public_address" {
  description = "IPv4 address that callers reach the node by, where the cloud translates it one to one to `address` (an elastic address); empty: they reach `address`."
  type        = string
  default     = ""
  validation {
    condition     = var.public_address == "" || can(cidrhost("${var.public_address}/32", 0))
    error_message = "public_address: write an IPv4 address, such as 203.0.113.10, or nothing."
  }
}

variable "service_address" {
  description = "Free IPv4 address that moves to another node of the site with its calls, and the public one if a 1:1 NAT translates it."
  type        = object({ address = string, public = optional(string, "") })
  default     = null
  validation {
    condition = var.service_address == null ? true : (can(cidrnetmask("${var.service_address.address}/32")) &&
    (var.service_address.public == "" || can(cidrnetmask("${var.service_address.public}/32"))))
    error_message = "service_address: write IPv4 addresses, such as { address = \"10.1.0.101\", public = \"203.0.113.21\" }."
  }
}

variable "founders" {
  description = "Names of the nodes that begin the site together, the same at each of them; empty at a node that joins a site which runs."
  type        = list(string)
  default     = []
}

variable "join" {
  description = "HOST:PORT of other nodes (port 7940); one that answers is enough."
  type        = list(string)
  default     = []
  validation {
    condition     = alltrue([for j in var.join : can(regex("^[^:]+:[0-9]+$", j))])
    error_message = "join: write HOST:PORT for each, such as 192.0.2.10:7940."
  }
}

variable "store" {
  description = "URL of the database that all nodes share."
  type        = string
  sensitive   = true
  validation {
    condition     = can(regex("^postgres(ql)?://[^/]+/.+", var.store))
    error_message = "store: write the URL of a PostgreSQL or CockroachDB database, such as postgresql://conclave@db.example/conclave."
  }
}

variable "store_region" {
  description = "Region of CockroachDB that the node is in; empty: the database has no regions."
  type        = string
  default     = ""
}

variable "settings" {
  description = "Further keys of docs/operator/configuration.md, such as { max-calls = \"500\" }. They override the module's own."
  type        = map(string)
  default     = {}
  validation {
    condition     = can(regex("^[0-9]+-[0-9]+$", lookup(var.settings, "rtp", "20000-29999")))
    error_message = "settings: write rtp as FROM-TO, such as 20000-20007."
  }
  validation {
    condition     = can(regex("^[0-9]+$", lookup(var.settings, "sip-tls", "0")))
    error_message = "settings: write sip-tls as a port, such as 5061."
  }
  validation {
    condition = alltrue([for key, value in var.settings : can(regex("^[^,]+:[0-9]+(,|$)", value))
    if contains(["sip", "cluster", "http"], key) || key == "monitoring" && value != ""])
    error_message = "settings: write sip, cluster, http and monitoring as HOST:PORT, such as 0.0.0.0:443 for http."
  }
}

variable "credentials" {
  description = "The files that `conclave cluster add` made for the node, by name; empty: they are brought otherwise."
  type        = map(string)
  default     = {}
  sensitive   = true
}

variable "package" {
  description = "Where a virtual machine gets Conclave's Debian package, and its SHA-256. Without it there is no cloud_init."
  type        = object({ url = string, sha256 = string })
  default     = null
  validation {
    condition     = var.package == null ? true : can(regex("^https://[^' ]+$", var.package.url)) && can(regex("^[0-9a-f]{64}$", var.package.sha256))
    error_message = "package: write an https:// address and the 64 hexadecimal digits of its SHA-256."
  }
}

variable "time_servers" {
  description = "NTP servers, the same for all machines of the cluster; empty: those of Debian's pool."
  type        = list(string)
  default     = []
}

variable "secrets_from" {
  description = "Command for a shell that prints a secret of a machine, so that user data has none: %n stands for the machine's name, %f for a file of `secrets`. Empty: user data has them."
  type        = string
  default     = ""
}
