variable "name" {
  description = "What the names of containers, networks and volumes begin with, so that labs can run side by side."
  type        = string
  default     = "conclave"
  validation {
    condition     = can(regex("^[a-z0-9][a-z0-9-]{0,20}$", var.name))
    error_message = "name: write 1 to 21 lower-case letters, digits and dashes."
  }
}

variable "sites" {
  description = "Names of the three sites."
  type        = list(string)
  default     = ["a", "b", "c"]
  validation {
    condition     = length(distinct(var.sites)) == 3 && length(var.sites) == 3
    error_message = "sites: give three different names."
  }
}

variable "nodes_per_site" {
  description = "Nodes of each site. With three, each site goes on when one is gone; each takes some 80 MB of memory."
  type        = number
  default     = 3
  validation {
    condition     = var.nodes_per_site >= 1 && var.nodes_per_site <= 9 && floor(var.nodes_per_site) == var.nodes_per_site
    error_message = "nodes_per_site: write a whole number from 1 to 9."
  }
}

variable "network" {
  description = "IPv4 network, /16, of which the sites, the WAN between them and the database have parts. Nothing else on this machine may use it."
  type        = string
  default     = "10.77.0.0/16"
  validation {
    condition     = can(cidrhost(var.network, 1)) && endswith(var.network, "/16")
    error_message = "network: write an IPv4 network of the size /16, such as 10.77.0.0/16."
  }
}

variable "image" {
  description = "Image of the nodes; deploy/docker/build makes it."
  type        = string
  default     = "conclave:latest"
}

variable "lab_image" {
  description = "Image of callers, routers and the operator; deploy/docker/build lab makes it."
  type        = string
  default     = "conclave-lab:latest"
}

variable "database" {
  description = "postgresql or cockroachdb."
  type        = string
  default     = "postgresql"
  validation {
    condition     = contains(["postgresql", "cockroachdb"], var.database)
    error_message = "database: write postgresql or cockroachdb."
  }
}

variable "database_image" {
  description = "Image of the database; empty: PostgreSQL of lab_image, or cockroachdb/cockroach of its registry."
  type        = string
  default     = ""
}

variable "database_password" {
  description = "Password of the database."
  type        = string
  default     = "conclave"
  sensitive   = true
  validation {
    condition     = can(regex("^[A-Za-z0-9_-]{8,}$", var.database_password))
    error_message = "database_password: write 8 or more letters, digits, dashes and underscores: it is part of a URL."
  }
}

variable "settings" {
  description = "Further keys of docs/operator/configuration.md for all nodes, such as { log-level = \"debug\" }."
  type        = map(string)
  default     = {}
}
