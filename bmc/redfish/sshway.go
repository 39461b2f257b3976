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
	"unicode"

	"ferrite/bmc/internal/sshline"
	"ferrite/bmc/redfish/internal/quirks"
	"ferrite/node"
)

// This file finds the way to a console over SSH. It uses only the BMC's answers, and no field of the node (S23).

const (
	sshPort     = 22
	openBMCPort = 2200
)

// vendorWays are matched in order, by the words of the vendor's names and of the manager's model.
// Most facts are from ssh-console in NVIDIA's infra-controller. Supermicro's BMCs publish their command and keys.
var vendorWays = []struct {
	words string
	sshline.Way
}{
	{"dell", viaShell("racadm>>", "connect com2", "", "\x1c")},
	{"ilo", viaShell("hpiLO->", "vsp", "stop /system1/oemhpe_vsp1", "\x1b(")},
	{"xclarity", viaShell("\nsystem>", "console 1", "console kill 1", "\x1b(")},
	{"supermicro", viaShell("\n-> ", "cd system1/sol1; start", "", "\x1bT", "\x1bt")},
	{"lenovo ami", sshline.Way{Direct: true}},
}

func viaShell(prompt, command, evict string, escapes ...string) sshline.Way {
	return sshline.Way{Command: command, Shell: sshline.Shell{Prompt: prompt, Evict: evict, Escapes: escapes}}
}

var errNoSSH = errors.New("the BMC offers no known console over SSH for this machine: " +
	"enable that on the BMC, or use the console interface ipmitool-socat")

// sshWay returns the way, and the port at which it begins.
func (m *machine) sshWay() (way sshline.Way, port uint16, err error) {
	manager, err := m.Optional(m.managerPaths()...)
	if err != nil {
		return way, 0, err
	}

	published := m.system.Object("SerialConsole", "SSH")
	names := words(m.client.Vendor() + " " + m.system.Text("Manufacturer") + " " + manager.Text("Model"))
	way, port, found := chooseWay(published, names, quirks.SoftwareOf(manager))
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

// chooseWay prefers what a system publishes to the table. Port 0 stands for that of the manager's SSH server.
func chooseWay(published object, names []string, software quirks.Software) (way sshline.Way, port uint16, found bool) {
	port = portOf(published)
	if port == 0 && software == quirks.OpenBMC {
		port = openBMCPort
	}

	command, shared := published.Text("ConsoleEntryCommand"), published.Value("SharedWithManagerCLI")
	isConsolePort := port >= openBMCPort && port < openBMCPort+16 // OpenBMC counts up for further hosts
	hasOwnPort := shared == false || shared == nil && isConsolePort
	switch {
	case published.Value("ServiceEnabled") == false, strings.ContainsFunc(command, unicode.IsControl):
		return way, 0, false
	case hasOwnPort && command == "":
		return sshline.Way{Direct: true}, port, true
	}

	isMissing := func(word string) bool { return !slices.Contains(names, word) }
	for _, v := range vendorWays {
		if !slices.ContainsFunc(strings.Fields(v.words), isMissing) {
			way = v.Way
			break
		}
	}
	way.Command = cmp.Or(command, way.Command)
	way.Direct = way.Direct && command == "" && shared != true
	return way, port, way.Direct || way.Command != ""
}

func portOf(service object) uint16 {
	if port, _ := service.Number("Port"); port > 0 && port <= math.MaxUint16 {
		return uint16(port)
	}
	return 0
}

// checkOwnWay refuses a way that the BMC's next machine has too, because it may lead to a neighbor's console.
func (m *machine) checkOwnWay(published object) error {
	if m.systemID == "" {
		return nil
	}

	own := path.Clean(cmp.Or(m.system.Link(), m.systemID))
	systems, err := m.client.Members(m.ctx, m.by, path.Dir(own))
	for _, link := range systems {
		if strings.EqualFold(path.Clean(link), own) {
			continue
		}
		other, err := m.Get(link)
		switch {
		case err != nil:
			return err
		case other.Action("ComputerSystem.Reset") == "" && !other.Has("Boot"): // the baseboard of GPUs
		case reflect.DeepEqual(other.Object("SerialConsole", "SSH"), published):
			return fmt.Errorf("its machines have no port or command of their own, so %w", errNoSSH)
		default:
			return nil
		}
	}
	return err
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
			return []string{at, fmt.Sprintf("by %.80q in the BMC's shell", way.Command)}, err
		default:
			return []string{at, fmt.Sprintf("by %.80q", way.Command), "read-only"}, err
		}
	})
}
