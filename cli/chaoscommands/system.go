package chaoscommands

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/chaos/system"
	"github.com/conclave-voice/conclave/testenv/netns"
	"github.com/conclave-voice/conclave/testenv/postgres/server"
)

// system returns a function that starts a scenario's system, and the scenario adapted to it.
func (f *runFlags) system(s scenario.Scenario, dir string, log hclog.Logger) (start func(context.Context) (system.System, error), fitted scenario.Scenario, err error) {
	program, err := f.findProgram()
	if err != nil {
		return nil, s, err
	}
	if f.inventory != "" {
		return f.hosts(s)
	}
	if os.Geteuid() != 0 {
		return nil, s, errors.New("a lab uses network namespaces, which need root: run conclave chaos with sudo")
	}
	if err := errors.Join(netns.Check(), server.Check()); err != nil {
		return nil, s, err
	}
	return func(ctx context.Context) (system.System, error) {
		return system.StartLab(ctx, system.LabOptions{Scenario: s, Seed: f.seed, Dir: dir, Program: program, Log: log, Flags: []string{"--log-level", f.logLevel}})
	}, s, nil
}

// findProgram returns the path of the program that a lab's nodes run.
func (f *runFlags) findProgram() (string, error) {
	if f.program == "" {
		program, err := os.Executable()
		if err != nil {
			return "", fmt.Errorf("find this executable, which a lab's nodes run: %w", err)
		}
		return program, nil
	}
	program, err := exec.LookPath(f.program)
	if err != nil {
		return "", fmt.Errorf("--program: %w", err)
	}
	return filepath.Abs(program)
}

// hosts is the cluster of the inventory.
func (f *runFlags) hosts(s scenario.Scenario) (func(context.Context) (system.System, error), scenario.Scenario, error) {
	inventory, err := system.LoadInventory(f.inventory)
	if err != nil {
		return nil, s, fmt.Errorf("--inventory: %w", err)
	}
	var there []scenario.There
	for _, site := range inventory.Sites {
		known := scenario.There{Name: site.Name}
		for _, n := range site.Nodes {
			known.Nodes = append(known.Nodes, n.Name)
		}
		there = append(there, known)
	}
	s, err = s.Fit(there)
	return func(context.Context) (system.System, error) { return system.OpenHosts(inventory) }, s, err
}
