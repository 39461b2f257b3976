// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"path"
	"reflect"
	"slices"
	"strings"
	"time"
	"unicode"

	"ferrite/bmc/internal/shells"
	"ferrite/bmc/internal/sshline"
	"ferrite/bmc/redfish/internal/quirks"
	"ferrite/node"
)

// This file finds the way to a console over SSH. It uses only the BMC's answers and the settings, and no field of the node (S23).

const (
	sshPort     = 22
	openBMCPort = 2200
)

// How long another machine of the BMC may take to answer, at a console's first opening and at later ones.
const (
	neighborTime        = 10 * time.Second
	neighborRecheckTime = 2 * time.Second
)

var errNoSSH = errors.New("the BMC offers no known console over SSH for this machine: " +
	"enable that on the BMC, or use the console interface ipmitool-socat")

// sshWay returns the way, and the port at which it begins.
func (m *machine) sshWay() (way sshline.Way, port uint16, err error) {
	manager, err := m.Optional(m.managerPaths()...)
	if err != nil {
		return way, 0, err
	}

	corrections := m.driver.shells.Rows(m.cfg.SSHShellsFile, m.cfg.Logger)
	published := m.system.Object("SerialConsole", "SSH")
	names := words(m.client.Vendor() + " " + m.system.Text("Manufacturer") + " " + manager.Text("Model"))
	way, port, found := chooseWay(published, names, quirks.SoftwareOf(manager), corrections.For(names))
	if !found {
		return way, 0, errNoSSH
	}

	if port == 0 {
		protocols, _ := m.hasty().Optional(manager.Link("NetworkProtocol")) // without it, the standard port is tried
		if protocols.Value("SSH", "ProtocolEnabled") == false {
			return way, 0, errNoSSH
		}
		port = cmp.Or(portOf(protocols.Object("SSH")), sshPort)
	}
	return way, port, m.checkOwnWay(published)
}

// chooseWay prefers the site's shells to what a system publishes, and that to the table.
// Port 0 stands for that of the manager's SSH server.
func chooseWay(
	published object, names []string, software quirks.Software, corrected []sshline.Shell,
) (way sshline.Way, port uint16, found bool) {
	port = portOf(published)
	if port == 0 && software == quirks.OpenBMC {
		port = openBMCPort
	}

	command, shared := published.Text("ConsoleEntryCommand"), published.Value("SharedWithManagerCLI")
	isConsolePort := port >= openBMCPort && port < openBMCPort+16 // OpenBMC counts up for further hosts
	hasOwnPort := shared == false && port != 0 || shared == nil && isConsolePort
	switch {
	case published.Value("ServiceEnabled") == false, strings.ContainsFunc(command, unicode.IsControl):
		return way, 0, false
	case hasOwnPort && command == "":
		return sshline.Way{Direct: true}, port, true
	case corrected != nil:
		return sshline.Way{Shells: corrected}, port, true
	}

	known := shells.Builtin.For(names)
	if known == nil {
		isLenovoAMI := slices.Contains(names, "lenovo") && slices.Contains(names, "ami")
		mayBeConsole := shared == false || shared == nil && isLenovoAMI // so the login is worth watching
		return sshline.Way{Command: command}, port, command != "" || mayBeConsole
	}

	for i := range known {
		known[i].Command = cmp.Or(command, known[i].Command)
	}
	return sshline.Way{Shells: known, QuitKey: published.Text("HotKeySequenceDisplay")}, port, true
}

func portOf(service object) uint16 {
	if port, _ := service.Number("Port"); port > 0 && port <= math.MaxUint16 {
		return uint16(port)
	}
	return 0
}

// checkOwnWay refuses a way that the BMC's next machine has too, because it may lead to a neighbor's console.
// A machine that cannot be read proves nothing: the next one decides, or the check that the node has passed before.
func (m *machine) checkOwnWay(published object) error {
	if m.systemID == "" {
		return nil
	}

	passedBefore := m.node.SSH != nil // a host key is stored only after this check
	limit := neighborTime
	if passedBefore {
		limit = neighborRecheckTime
	}

	own := path.Clean(cmp.Or(m.system.Link(), m.systemID))
	systems, err := m.client.Members(m.ctx, m.by, path.Dir(own))
	for _, link := range systems {
		if strings.EqualFold(path.Clean(link), own) {
			continue
		}
		other, unread := readWithin(m, link, limit)
		switch {
		case unread != nil && passedBefore:
			return nil
		case unread != nil:
			err = fmt.Errorf("no other machine of the BMC can be read, so the console may be a neighbor's: %w", unread)
		case other.Action("ComputerSystem.Reset") == "" && !other.Has("Boot"): // the baseboard of GPUs
		case reflect.DeepEqual(other.Object("SerialConsole", "SSH"), published):
			return fmt.Errorf("its machines have no port or command of their own, so %w", errNoSSH)
		default:
			return nil
		}
	}
	return err
}

func readWithin(m *machine, link string, limit time.Duration) (object, error) {
	ctx, cancel := context.WithTimeoutCause(m.ctx, limit, longCall(limit))
	defer cancel()

	brief := m.hasty()
	brief.ctx = ctx
	return brief.Get(link)
}

// SSHConsole describes the way that the console interface redfish-ssh would take, if there is one. It does not connect.
func (c *Client) SSHConsole(ctx context.Context, n *node.Node) ([]string, error) {
	return query(ctx, c.standard(), n, "get consoles", func(m *machine) ([]string, error) {
		way, port, err := m.sshWay()
		at := fmt.Sprintf("port %d", port)
		switch {
		case errors.Is(err, errNoSSH):
			return nil, nil
		case way.Direct:
			return []string{at, "direct"}, err
		case way.TakesInput():
			return []string{at, fmt.Sprintf("by %.80q in the BMC's shell", way.Shells[0].Command)}, err
		case way.Shells != nil:
			return []string{at, fmt.Sprintf("by %.80q in the BMC's shell", way.Shells[0].Command), "read-only"}, err
		case way.Command == "":
			return []string{at, "read-only"}, err
		default:
			return []string{at, fmt.Sprintf("by %.80q", way.Command), "read-only"}, err
		}
	})
}
