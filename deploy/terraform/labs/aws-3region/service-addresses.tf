# A service address is a secondary private address with an Elastic IP address. Only the nodes' hook assigns and associates them:
# they move, and cloud-init would configure one permanently that a machine has at its first start.

locals {
  service_nodes = var.service_addresses ? local.nodes : {}
  service_addresses = { for site, s in var.sites : site => [for n in range(var.service_addresses ? var.nodes_per_site : 0) : {
    address = cidrhost(s.network, 101 + n), public = aws_eip.service["${site}-${n + 1}"].public_ip
  }] }
  service_settings = var.service_addresses ? { service-hook = "/usr/lib/conclave/service-hook-aws" } : {}
}

resource "aws_eip" "service" {
  for_each = local.service_nodes
  region   = each.value.region
  domain   = "vpc"
  tags     = { Name = "${each.key}-service" }

  lifecycle {
    precondition {
      condition     = 2 * var.nodes_per_site <= var.quotas.elastic_addresses
      error_message = "service_addresses: a node needs two elastic addresses. Have AWS raise the quota, and set quotas.elastic_addresses."
    }
  }
}

# A node may move addresses only between the nodes of its site.
resource "aws_iam_role_policy" "service_addresses" {
  for_each = local.service_nodes
  name     = "service-addresses"
  role     = aws_iam_role.machine[each.key].name
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [
      {
        Effect = "Allow"
        Action = ["ec2:AssignPrivateIpAddresses", "ec2:AssociateAddress"]
        Resource = flatten([for name, n in local.nodes : [
          "arn:aws:ec2:${n.region}:*:network-interface/${aws_instance.machine[name].primary_network_interface_id}",
          "arn:aws:ec2:${n.region}:*:elastic-ip/${aws_eip.service[name].allocation_id}",
        ] if n.site == each.value.site])
      },
      { Effect = "Allow", Action = ["ec2:DescribeAddresses"], Resource = ["*"] }, # it cannot be limited to resources
    ]
  })
}
