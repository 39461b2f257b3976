// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package outside

import (
	"bytes"
	"context"
	_ "embed" // for ironic.conf
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"text/template"
	"time"

	"ferrite/client"
	"ferrite/internal/host/launch"
)

// Where Debian's packages put these programs.
const (
	python  = "/usr/bin/python3"
	MariaDB = "/usr/sbin/mariadbd"
)

// WorkerTuning lets the tuned Ironic work on more BMCs at once, and pause less between the commands to one.
const WorkerTuning = `
[conductor]
sync_power_state_workers = 64
periodic_max_workers = 64
workers_pool_size = 300
[ipmi]
min_command_interval = 1
`

// TakeoverTuning shortens its timers. That costs CPU, so a lone conductor does not get it.
const TakeoverTuning = `
[conductor]
heartbeat_interval = 2
heartbeat_timeout = 6
sync_local_state_interval = 5
[DEFAULT]
hash_ring_reset_interval = 2
`

// mostConductors fit into the database's connections, and into the ports of ironic.conf.
const mostConductors = 8

//go:embed ironic.conf
var ironicConf string

// Ironic is Debian's Ironic with MariaDB and JSON-RPC.
type Ironic struct{ Tuned bool }

// IronicVersion returns the installed version, or says what is missing.
func IronicVersion(ctx context.Context) (string, error) {
	for _, program := range []string{python, MariaDB, "mariadb-install-db", "ipmitool", "socat"} {
		if _, err := exec.LookPath(program); err != nil {
			return "", err
		}
	}

	const script = "import importlib.metadata, pymysql, sushy; print(importlib.metadata.version('ironic'))"
	return finish(ctx, launch.Command(python, "-I", "-W", "ignore", "-c", script))
}

// finish runs a command to its end, and returns its last line.
func finish(ctx context.Context, cmd *exec.Cmd) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, startLimit)
	defer cancel()

	p, err := launch.Start(cmd, "")
	if err != nil {
		return "", err
	}
	defer context.AfterFunc(ctx, func() { killGroup(p) })()
	<-p.Done

	output := strings.TrimSpace(p.String())
	lastLine := output[strings.LastIndexByte(output, '\n')+1:]
	if !cmd.ProcessState.Success() {
		return "", fmt.Errorf("%s has ended with %s: %s", cmd.Path, cmd.ProcessState, lastLine)
	}
	return lastLine, nil
}

// ironicProcess fills in ironic.conf. All processes have the same port, each at its own address.
type ironicProcess struct {
	Setup
	Conductors int
	Number     int // of this conductor
	Host       string
	Port       int
	Tuning     string
}

// Start runs the database, the conductors and the API, and waits until all of them serve.
func (i Ironic) Start(ctx context.Context, setup Setup) (*Service, error) {
	port, err := launch.Port("127.0.0.1")
	if err != nil {
		return nil, err
	}

	p := ironicProcess{Setup: setup, Conductors: setup.conductors(), Host: "127.0.0.1", Port: port}
	p.Interval = setup.firstInterval()
	if setup.Purpose == ForRate {
		p.Conductors = min(runtime.GOMAXPROCS(0), mostConductors) // a conductor's Python uses only one core
	}
	if i.Tuned {
		if err := p.tune(); err != nil {
			return nil, err
		}
	}

	return start(func(s *Service) error {
		if err := p.startDatabase(ctx, s); err != nil {
			return err
		}
		return p.startServices(ctx, s)
	})
}

func (p *ironicProcess) tune() error {
	p.Tuning = WorkerTuning
	if p.IsCluster() {
		p.Tuning += TakeoverTuning
	}

	// ipmitool 1.8.19 spends most of its CPU on loading IANA's list of vendors, unless its home has a shorter one.
	dir := filepath.Join(p.Dir, ".local/usr/share/misc")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, "enterprise-numbers.txt"), []byte("343\n  Intel Corporation\n"), 0o600)
}

// startDatabase leaves MariaDB as durable as it is by default. Its only socket is in the private folder.
func (p ironicProcess) startDatabase(ctx context.Context, s *Service) error {
	data := filepath.Join(p.Dir, "db")
	flags := []string{"--no-defaults", "--datadir=" + data}
	if os.Geteuid() == 0 {
		flags = append(flags, "--user=root")
	}
	if _, err := finish(ctx, launch.Command("mariadb-install-db", flags...)); err != nil {
		return err
	}
	if err := os.Mkdir(filepath.Join(data, "ironic"), 0o700); err != nil { // a folder is an empty database
		return err
	}

	flags = append(flags, "--socket=socket", "--skip-networking", "--skip-grant-tables", "--character-set-server=utf8", "--max-connections=500")
	if err := s.spawn(p.Dir, "mariadb", launch.Command(MariaDB, flags...)); err != nil {
		return err
	}

	if err := p.configure(); err != nil {
		return err
	}
	_, err := finish(ctx, p.command("dbsync", "create_schema")) // it waits for the database
	return err
}

func (p ironicProcess) startServices(ctx context.Context, s *Service) error {
	if err := s.spawn(p.Dir, "api", p.command("api")); err != nil {
		return err
	}
	s.url = fmt.Sprintf("http://%s:%d", p.Host, p.Port)
	s.restores = s.loggedRestores
	s.refetches = 2        // for the boot mode and the state of secure boot
	s.victim = "127.0.0.2" // not the third, to which the hash ring gives nearly half of the nodes
	s.speedUp = func(ctx context.Context, allRead func() error) error {
		p.Interval = time.Second // the shortest
		if err := p.startConductors(ctx, s); err != nil {
			return err
		}
		return allRead()
	}
	return p.startConductors(ctx, s)
}

// startConductors replaces those that run, because Ironic reads its interval only at the start.
func (p ironicProcess) startConductors(ctx context.Context, s *Service) error {
	const serves = "Created RPC server"
	earlier := s.countInLogs(serves)
	for i := range p.Conductors {
		p.Number, p.Host = i, fmt.Sprint("127.0.0.", i+2)
		if s.processes[p.Host] != nil {
			s.kill(p.Host)
		}
		if err := p.configure(); err != nil {
			return err
		}
		if err := s.spawn(p.Dir, p.Host, p.command("conductor")); err != nil {
			return err
		}
	}

	api := s.client()
	defer api.Close()
	return s.await(ctx, startLimit, func() error {
		if started := s.countInLogs(serves) - earlier; started < p.Conductors {
			return fmt.Errorf("%d of %d conductors have started", started, p.Conductors)
		}
		_, err := api.ListNodes(ctx, client.Query{})
		return err
	})
}

func (p ironicProcess) configure() error {
	var text bytes.Buffer
	if err := template.Must(template.New("ironic.conf").Parse(ironicConf)).Execute(&text, p); err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Join(p.Dir, p.Host), 0o700); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(p.Dir, p.Host+".conf"), text.Bytes(), 0o600)
}

// command prepares one of Ironic's programs. Their scripts are in packages that would set up system services.
func (p ironicProcess) command(program string, args ...string) *exec.Cmd {
	script := fmt.Sprintf("import sys; from ironic.cmd.%s import main; sys.exit(main())", program)
	cmd := launch.Command(python, append([]string{"-W", "ignore", "-c", script, "--config-file", p.Host + ".conf"}, args...)...)
	cmd.Dir = p.Dir
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + p.Dir, "EVENTLET_NO_GREENDNS=yes"} // no proxy, and no OS_ settings
	return cmd
}

// loggedRestores looks for the event in quotes, because each line also has it in the logger's name.
func (s *Service) loggedRestores(context.Context) (int, error) {
	return s.countInLogs(strconv.Quote(restoreEvent)), nil
}

func (s *Service) countInLogs(text string) (count int) {
	for _, p := range s.processes {
		count += strings.Count(p.String(), text)
	}
	return count
}
