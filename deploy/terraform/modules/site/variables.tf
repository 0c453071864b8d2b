variable "name" {
  description = "Name of the site; its nodes are NAME-1, NAME-2 and so on."
  type        = string
  validation {
    condition     = can(regex("^[a-z0-9][a-z0-9-]{0,31}$", var.name))
    error_message = "name: write 1 to 32 lower-case letters, digits and dashes, such as munich."
  }
}

variable "addresses" {
  description = "IPv4 address of each node, by which other nodes reach it, and callers too unless there are public_addresses. Three nodes go on after the loss of any one."
  type        = list(string)
  validation {
    condition     = length(var.addresses) >= 1 && length(var.addresses) <= 99 && length(distinct(var.addresses)) == length(var.addresses)
    error_message = "addresses: give 1 to 99, each once."
  }
}

variable "public_addresses" {
  description = "IPv4 addresses that callers reach the nodes by, in the same order, where the cloud translates them one to one; empty: they reach `addresses`."
  type        = list(string)
  default     = []
}

variable "service_addresses" {
  description = "The service_address of each node, in the order of `addresses`; empty: none."
  type        = list(object({ address = string, public = optional(string, "") }))
  default     = []
  validation {
    condition     = length(distinct(var.service_addresses[*].address)) == length(var.service_addresses)
    error_message = "service_addresses: give each node one of its own."
  }
}

variable "join" {
  description = "HOST:PORT of the first node of every site (port 7940)."
  type        = list(string)
}

variable "store" {
  description = "URL of the database that all nodes share, as this site reaches it."
  type        = string
  sensitive   = true
}

variable "store_region" {
  description = "Region of CockroachDB that the site is in; empty: the database has no regions."
  type        = string
  default     = ""
}

variable "settings" {
  description = "Further keys of docs/operator/configuration.md for all nodes of the site."
  type        = map(string)
  default     = {}
}

variable "credentials" {
  description = "For each node the files that `conclave cluster add` made for it."
  type        = map(map(string))
  default     = {}
  sensitive   = true
}

variable "package" {
  description = "Address and SHA-256 of the Debian package, for virtual machines."
  type        = object({ url = string, sha256 = string })
  default     = null
}

variable "network" {
  description = "IPv4 network of the site, for the inventory: what is cut when the site is cut off."
  type        = string
  validation {
    condition     = can(cidrhost(var.network, 1))
    error_message = "network: write an IPv4 network, such as 10.1.0.0/16."
  }
}

variable "callers" {
  description = "Address from which `conclave chaos run` calls this site, and the network namespace that it is in (empty: none)."
  type        = object({ address = string, namespace = optional(string, "") })
  validation {
    condition     = can(cidrhost("${var.callers.address}/32", 0))
    error_message = "callers: write an IPv4 address of the machine that runs conclave chaos, such as { address = \"192.0.2.7\" }."
  }
}

variable "reach" {
  description = "Command behind which a shell runs at a node's host; %s stands for its address, %n for its name."
  type        = string
  default     = "ssh root@%s"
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
