// Package cpu measures how busy the machine is. It sees all CPUs, and not a container's quota or a process's affinity.
package cpu
