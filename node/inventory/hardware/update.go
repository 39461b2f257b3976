// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package hardware

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"ferrite/internal/text/hostrange"
	"ferrite/node"
	"ferrite/node/inventory"
)

// UpdateArgs are the arguments of a firmware job. All but jobArgs go to the step firmware.update.
var UpdateArgs = []string{"component", "url", "checksum", "source", "wait", "version", "targets", "parameters", node.ShutDownFirstKey, "disable_ramdisk", mixedModels}

var jobArgs = []string{"disable_ramdisk", mixedModels}

// Update is the arguments of a firmware job.
type Update map[string]any

// UpdateOf reads the body of a firmware job. For any other job it returns nil, which wants no version.
func UpdateOf(spec inventory.JobSpec, body string) (u Update) {
	if !spec.UpdatesFirmware() || json.Unmarshal([]byte(body), &u) != nil {
		return nil
	}
	return u
}

var checksumForm = regexp.MustCompile(`^(?i)([0-9a-f]{32}|[0-9a-f]{40}|[0-9a-f]{64}|[0-9a-f]{128})$`)

// Check refuses a job that no node could run. The plan of each request judges targets and parameters, which only the driver knows.
func (u Update) Check() error {
	component, _ := u["component"].(string)
	address, _ := u["url"].(string)
	checksum, _ := u["checksum"].(string)
	wait, isNumber := u["wait"].(float64)
	_, isBool := u["disable_ramdisk"].(bool)
	shutsDown, saysWhether := u[node.ShutDownFirstKey].(bool)
	copied := u["source"] == "local" || u["source"] == "upload"
	downloaded := checksum != "" || copied
	switch image, err := url.Parse(address); {
	case !node.IsComponent(component) && !node.IsInventoryName(component):
		return fmt.Errorf(`the component is %.80q: wanted bios, bmc, nic:ID or a name that "ferrite node firmware" lists`, component)
	case err != nil || (image.Scheme == "" || image.Host == "") && !strings.HasPrefix(address, "file:///"):
		return errors.New("wanted a url like http://host/image.bin or file:///folder/image.bin")
	case image.Scheme == "swift" || downloaded && !slices.Contains([]string{"http", "https", "file"}, image.Scheme):
		return fmt.Errorf("the conductor cannot download a %.20q url: wanted http, https or file", image.Scheme)
	case u["checksum"] != nil && !checksumForm.MatchString(checksum):
		return errors.New("wanted the hexadecimal digits of an MD5, SHA-1, SHA-256 or SHA-512 as the checksum")
	case u["source"] != nil && u["source"] != "http" && !copied:
		return errors.New("wanted http, local or upload as the source")
	case u["wait"] != nil && (!isNumber || wait < 0 || wait > 3600 || wait != math.Trunc(wait)):
		return errors.New("wanted 0 to 3600 seconds for wait")
	case u["disable_ramdisk"] != nil && !isBool:
		return errors.New("wanted true or false for disable_ramdisk")
	case u[node.ShutDownFirstKey] != nil && !saysWhether:
		return errors.New("wanted true or false for shut_down_first")
	case shutsDown && component == "bmc":
		return errors.New("an update of the BMC leaves the machine running: leave shut_down_first out, and switch the machine off yourself")
	}
	return cmp.Or(u.checkVersion(), u.checkMixedModels())
}

// Request returns the body of the provision request that updates a job's node. The caller must commit it on this version of the node.
func (u Update) Request(drivers node.Drivers, n *node.Node, target inventory.JobTarget) ([]byte, error) {
	step := map[string]any{"interface": "firmware", "step": "update", "args": map[string]any{"settings": []any{node.Without(u, jobArgs...)}}}
	return u.RequestSteps(drivers, n, target, []any{step})
}

// RequestSteps is Request with other steps.
func (u Update) RequestSteps(drivers node.Drivers, n *node.Node, target inventory.JobTarget, steps []any) ([]byte, error) {
	why, verb := cmp.Or(Obstacle(drivers, n), u.incomparable(n)), "clean"
	if n.ProvisionState == node.Active {
		if verb = "service"; target.ActiveSince == nil || !target.ActiveSince.Equal(n.ProvisionUpdatedAt) {
			why = cmp.Or(why, unconfirmed)
		}
	}
	if target.Free && n.ProvisionState == node.Manageable {
		why = cmp.Or(why, "it was available when the job was created, and has been taken out since; retry the job to update it as it is")
	}
	if why != "" {
		return nil, &node.Error{Op: "firmware", Node: n.UUID, Kind: node.Conflict, Text: notUpdated(why)}
	}
	return json.Marshal(map[string]any{"target": verb, verb + "_steps": steps, "disable_ramdisk": u["disable_ramdisk"] == true})
}

const unconfirmed = "active, and an update can reboot the instance, by a power cut if it does not shut down; accept that with --allow active (confirm_active in the API)"

// Obstacle says why no confirmation would let a job update a node now; "" = nothing is in the way.
func Obstacle(drivers node.Drivers, n *node.Node) string {
	switch {
	case !drivers.Serves(n, "firmware"):
		return "no firmware interface; " + howToGetFirmware(drivers, n)
	case n.EnrolledInUse() && n.ProvisionState != node.Active:
		return "in use when it was enrolled; adopt it, or unset retired if it is free"
	case n.Maintenance:
		return "in maintenance; end that first"
	case n.Reserved():
		return "reserved for an instance; wait for its deployment, or remove its allocation or instance_uuid"
	case n.ProvisionState == node.Manageable, n.ProvisionState == node.Available, n.ProvisionState == node.Active:
		return ""
	case n.ProvisionState == node.Enroll || n.ProvisionState == node.CleanFailed:
		return `in state "` + string(n.ProvisionState) + `"; run "ferrite node provision manage" first`
	default:
		return `in state "` + string(n.ProvisionState) + `"; wanted available, manageable or active`
	}
}

// howToGetFirmware names the command that gives a node a firmware interface.
func howToGetFirmware(drivers node.Drivers, n *node.Node) string {
	if drivers.Of(n, "power").Protocol == "redfish" {
		return `run "ferrite node set NODE firmware_interface=redfish" first`
	}
	return `updates need a Redfish driver: run "ferrite node set NODE driver=redfish" first`
}

// Admit records in the targets of a new job which active nodes the user has confirmed (J6). The error names the nodes that the job could
// not update: it would stop at the first of them. find returns nil for a node that does not exist.
func (u Update) Admit(drivers node.Drivers, targets []inventory.JobTarget, confirmed bool, find func(uuid string) *node.Node) error {
	refused := map[string][]string{}
	for i, t := range targets {
		targets[i].ActiveSince = nil // a retry needs a confirmation of its own
		n, why := find(t.UUID), "no such node"
		if n != nil {
			why, targets[i].Free = cmp.Or(Obstacle(drivers, n), u.incomparable(n)), n.ProvisionState == node.Available
		}
		switch {
		case n != nil && u.Installed(n):
			why = ""
		case why != "" || n.ProvisionState != node.Active:
		case confirmed:
			targets[i].ActiveSince = new(n.ProvisionUpdatedAt)
		default:
			why = unconfirmed
		}
		if why != "" {
			refused[why] = append(refused[why], cmp.Or(t.Name, t.UUID))
		}
	}
	if len(refused) == 0 {
		return nil
	}
	lines := []string{"No update was started."}
	for _, why := range slices.Sorted(maps.Keys(refused)) {
		names := hostrange.Fold(refused[why])
		if len(names) > maxNames {
			names = fmt.Sprintf("%.*s... (%d nodes)", maxNames, names, len(refused[why]))
		}
		lines = append(lines, names+": "+why+".")
	}
	return &node.Error{Op: "firmware", Kind: node.Conflict, Text: strings.Join(lines, " ")}
}
