# These need no Docker engine.
mock_provider "docker" {
  mock_resource "docker_container" {
    defaults = { container_logs = "cv_token furnished" }
  }
}

run "each_site_has_the_next_as_its_standby" {
  command = plan
  assert {
    condition = alltrue([for node, standby in { a-1 = "b", a-3 = "b", b-2 = "c", c-1 = "a" } :
    contains(docker_container.node[node].env, "CONCLAVE_STANDBY_SITE=${standby}")])
    error_message = "the standby sites form no ring"
  }
}

run "standby_sites_can_be_turned_off" {
  command = plan
  variables {
    settings = { standby-site = "" }
  }
  assert {
    condition     = !contains(docker_container.node["a-1"].env, "CONCLAVE_STANDBY_SITE=b")
    error_message = "the lab's own setting overrides the user's"
  }
}
