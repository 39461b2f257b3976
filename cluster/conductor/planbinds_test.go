// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/sim/agents"
	"ferrite/internal/testkit/slow"
)

func localDrive(name, serial string, gib int64) agents.Drive {
	return agents.Drive{Name: "/dev/" + name, Model: "Disk", Size: gib << 30, Serial: serial, Transport: "sata", Partitions: 1}
}

func emptyDrive(name, serial string, gib int64) agents.Drive {
	d := localDrive(name, serial, gib)
	d.Partitions = 0
	return d
}

func sanDrive(name, wwn string) agents.Drive {
	return agents.Drive{Name: "/dev/" + name, Model: "LUN", Size: 2000 << 30, Serial: "LUN" + wwn, WWN: wwn, Transport: "fc", Partitions: 1}
}

// onDisks runs scenarios with automated cleaning. Each has two machines, i and i+1.
func onDisks(t *testing.T, scenarios map[string]func(r flowRig, i int)) {
	onFakeClock(t, func(t *testing.T) {
		r := newFlowRig(t, 2*len(scenarios), func(c *Config) { c.Policy.AutomatedClean = true })
		all := map[string]func(flowRig){}
		for name, scenario := range scenarios {
			i := 2 * len(all)
			all[name] = func(r flowRig) { scenario(r, i) }
		}
		r.together(all)
	})
}

// withImage makes a manageable node available, and gives it an image.
func (r flowRig) withImage(name string) string {
	r.move(name, "provide", "", "available")
	r.set(name, "/instance_info", fmt.Sprintf(`{"image_source":%q,"image_checksum":%q}`, r.url, r.sum))
	return name
}

// deployed returns an inspected node that runs an instance.
func (r flowRig) deployed(i int, drives ...agents.Drive) string {
	name := r.withImage(r.inspected(i, drives))
	r.move(name, "active", "", "active")
	return name
}

// changes returns the serial numbers of the disks of machine i that change during some work, sorted.
func (r flowRig) changes(i int, work func()) (serials []string) {
	before := r.farm.Look(i).Drives
	work()
	for k, d := range r.farm.Look(i).Drives {
		if len(d.Changes) != len(before[k].Changes) {
			serials = append(serials, d.Serial)
		}
	}
	slices.Sort(serials)
	return serials
}

// moveChanges is move, and checks which disks of machine i change.
func (r flowRig) moveChanges(i int, target, state string, serials []string, parts ...string) {
	r.t.Helper()
	require.Equal(r.t, serials, r.changes(i, func() { r.move(fmt.Sprint("m", i), target, "", state, parts...) }))
}

// fates returns the plan's fate of each disk, by serial number and name.
func (r flowRig) fates(name, target string) (all []string) {
	for _, d := range newJobUser(r.t, r.c).plan(name, "provision", target, nil).Groups[0].Disks {
		all = append(all, d.Serial+" "+d.Fate)
	}
	return all
}

// afterFailedCleaning takes a node back to manageable.
func (r flowRig) afterFailedCleaning(name string) {
	r.want(202, "DELETE", "nodes/"+name+"/maintenance", "")
	r.move(name, "manage", "", "manageable")
}

// adopted returns a node in use whose root disk is not recorded, like one that 0.4.0 has deployed.
func (r flowRig) adopted(i int, drives ...agents.Drive) string {
	name := r.inspected(i, drives)
	r.set(name, "/instance_info", fmt.Sprintf(`{"image_source":%q,"image_checksum":%q}`, r.url, r.sum))
	r.move(name, "adopt", "", "active")
	return name
}

func TestAnImageGoesToTheDiskOfThePlan(t *testing.T) { // D3
	slow.Costly(t)
	os := []string{"OS"}
	onDisks(t, map[string]func(flowRig, int){
		"equal disks exchange their names before a rebuild": func(r flowRig, i int) {
			name := r.deployed(i, localDrive("nvme0n1", "OS", 900), localDrive("nvme1n1", "DATA", 900))
			r.farm.SwapDrives(i, 0, 1)
			require.Equal(r.t, []string{"OS written", "DATA spared"}, r.fates(name, "rebuild"))
			r.moveChanges(i, "rebuild", "active", os)
		},
		"the same without an inspection": func(r flowRig, i int) {
			r.farm.SetDrives(i, []agents.Drive{localDrive("sda", "OS", 900), localDrive("sdb", "DATA", 900)})
			r.move(r.withImage(installable(r.t, r.c, r.bmcs, i)), "active", "", "active")
			r.farm.SwapDrives(i, 0, 1)
			r.moveChanges(i, "rebuild", "active", os)
		},
		"a hint by name, as Metal3 gives it": func(r flowRig, i int) {
			name := r.withImage(r.inspected(i, []agents.Drive{localDrive("sda", "OS", 480), localDrive("sdb", "DATA", 800)}))
			r.set(name, "/instance_info/root_device", `{"name":"s== /dev/sda"}`)
			r.farm.SwapDrives(i, 0, 1)
			r.moveChanges(i, "active", "active", os)
			r.moveChanges(i, "rebuild", "active", os)
			r.set(name, "/instance_info/root_device", `{"serial":"DATA"}`)
			require.Equal(r.t, []string{"OS spared", "DATA written"}, r.fates(name, "rebuild"))
			r.moveChanges(i, "rebuild", "active", []string{"DATA"})
		},
		"a used spare replaces the root disk of an instance": func(r flowRig, i int) {
			name := r.deployed(i, localDrive("sda", "OS", 480), localDrive("sdb", "DATA", 800))
			r.farm.ReplaceDrive(i, 0, localDrive("sda", "SPARE", 960))
			r.moveChanges(i, "rebuild", "deploy failed", nil, "serial OS), which is gone", "root_device", "serial SPARE")
			r.set(name, "/instance_info/root_device", `{"serial":"SPARE"}`)
			r.moveChanges(i, "rebuild", "active", []string{"SPARE"})
		},
		"an empty spare replaces it, and Metal3 reinstalls without cleaning": func(r flowRig, i int) {
			name := r.deployed(i, localDrive("sda", "OS", 480), localDrive("sdb", "DATA", 800))
			r.farm.ReplaceDrive(i, 0, emptyDrive("sda", "EMPTY", 960))
			r.moveChanges(i, "rebuild", "active", []string{"EMPTY"})

			r.set(name, "/automated_clean", "false")
			r.moveChanges(i, "deleted", "available", nil)
			r.set(name, "/instance_info", fmt.Sprintf(`{"image_source":%q,"image_checksum":%q}`, r.url, r.sum))
			require.Equal(r.t, []string{"DATA spared", "EMPTY written"}, r.fates(name, "active"))
			r.moveChanges(i, "active", "active", []string{"EMPTY"})
		},
		"an image breaks off on the empty spare": func(r flowRig, i int) {
			name := r.deployed(i, localDrive("sda", "OS", 480), localDrive("sdb", "DATA", 800))
			r.farm.ReplaceDrive(i, 0, emptyDrive("sda", "HALF", 960))
			p := newPublisher(r.t)
			spoiled := newServer(r.t, http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
				if r.farm.Look(i).State == agents.Agent { // after the conductor's check
					p.edition.Store(1)
				}
				p.ServeHTTP(w, q)
			}))
			defer spoiled.Close()
			r.set(name, "/instance_info", fmt.Sprintf(`{"image_source":"%s/os.raw","image_checksum":%q}`, spoiled.URL, p.sum))
			r.move(name, "rebuild", "", "deploy failed", "fix the checksum")

			r.farm.ReplaceDrive(i, 0, localDrive("sda", "HALF", 960)) // a real agent streams it before it compares
			r.set(name, "/instance_info", fmt.Sprintf(`{"image_source":%q,"image_checksum":%q}`, r.url, r.sum))
			r.moveChanges(i, "rebuild", "active", []string{"HALF"})
		},
		"a larger spare replaces the root disk of a free machine": func(r flowRig, i int) {
			name := r.withImage(r.inspected(i, []agents.Drive{localDrive("sda", "OS", 480), localDrive("sdb", "DATA", 800)}))
			r.farm.ReplaceDrive(i, 0, localDrive("sda", "LARGER", 960))
			r.moveChanges(i, "active", "active", []string{"DATA"}) // it is erased, and the spare is not
			require.Equal(r.t, []string{"DATA written", "LARGER spared"}, r.fates(name, "rebuild"))
			r.moveChanges(i, "rebuild", "active", []string{"DATA"})
			r.moveChanges(i, "deleted", "available", []string{"DATA", "LARGER"})
			require.NotContains(r.t, r.want(200, "GET", "nodes/"+name, ""), "root_disk")
		},
		"the root disk of a free machine has died": func(r flowRig, i int) {
			r.withImage(r.inspected(i, []agents.Drive{localDrive("sda", "OS", 480), localDrive("sdb", "DATA", 800)}))
			r.farm.SetDrives(i, []agents.Drive{localDrive("sda", "DATA", 800)})
			r.moveChanges(i, "active", "active", []string{"DATA"})
		},
		"the image needs the larger disk that has been fitted": func(r flowRig, i int) {
			qcow2 := []byte{'Q', 'F', 'I', 0xfb, 7: 3, 23: 16, 27: 5, 38: 8, 45: 1, 103: 104, 128 << 10: 0} // a blank disk of 20 GiB
			qcow2[64<<10+1] = 0xff                                                                          // whose first table is out of reach
			files := newServer(r.t, http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
				http.ServeContent(w, q, "", time.Time{}, bytes.NewReader(qcow2))
			}))
			defer files.Close()
			name := r.withImage(r.inspected(i, []agents.Drive{localDrive("sda", "SMALL", 8)}))
			r.set(name, "/instance_info", fmt.Sprintf(`{"image_source":"%s/big.qcow2","image_checksum":"%x"}`, files.URL, sha256.Sum256(qcow2)))
			r.moveChanges(i, "active", "deploy failed", nil, "12.0 GiB more than the root disk")
			r.farm.ReplaceDrive(i, 0, localDrive("sda", "LARGE", 480))
			r.moveChanges(i, "active", "active", []string{"LARGE"})
		},
		"no disk is recorded": func(r flowRig, i int) {
			r.adopted(i, localDrive("sda", "OS", 900), localDrive("sdb", "DATA", 900))
			r.farm.Preinstall(i)
			r.farm.SwapDrives(i, 0, 1)
			r.moveChanges(i, "rebuild", "active", os)
		},
		"no disk is recorded, and two boot": func(r flowRig, i int) {
			data := localDrive("sdb", "DATA", 240)
			data.Boots = true
			name := r.adopted(i, localDrive("sda", "OS", 480), data)
			r.farm.Preinstall(i)
			r.moveChanges(i, "rebuild", "deploy failed", nil, "several may boot", "root_device")
			r.set(name, "/properties/root_device", `{"serial":"OS"}`)
			r.moveChanges(i, "rebuild", "active", os)
		},
		"Metal3 reinstalls an adopted machine whose names have flipped": func(r flowRig, i int) {
			r.farm.SetDrives(i, []agents.Drive{localDrive("sda", "OS", 480), localDrive("sdb", "DATA", 800)})
			r.farm.Preinstall(i)
			name := installable(r.t, r.c, r.bmcs, i)
			image := fmt.Sprintf(`{"image_source":%q,"image_checksum":%q,"root_device":{"name":"/dev/sda"}}`, r.url, r.sum)
			r.set(name, "/automated_clean", "false")
			r.set(name, "/instance_info", image)
			r.move(name, "adopt", "", "active")
			r.move(name, "deleted", "", "available")

			r.farm.SwapDrives(i, 0, 1)
			r.set(name, "/instance_info", image)
			r.moveChanges(i, "active", "active", os)
		},
		"a node without a disk for Nova's instances leaves the pool": func(r flowRig, i int) {
			name := r.deployed(i, localDrive("sda", "OS", 480), localDrive("sdb", "DATA", 800))
			r.set(name, "/automated_clean", "false")
			r.move(name, "deleted", "", "available")
			r.farm.SetDrives(i, []agents.Drive{localDrive("sda", "DATA", 800)})

			r.set(name, "/instance_uuid", `"11111111-0000-4000-8000-000000000001"`)
			r.set(name, "/instance_info", fmt.Sprintf(`{"image_source":%q,"image_checksum":%q}`, r.url, r.sum))
			r.moveChanges(i, "active", "deploy failed", nil, "which is gone")
			r.move(name, "deleted", "", "available")
			r.want(200, "GET", "nodes/"+name, "", `"maintenance":true`, "No disk can take an image")
		},
		"a protected disk was replaced, and its entry forgotten": func(r flowRig, i int) {
			name := r.withImage(r.inspected(i, []agents.Drive{localDrive("sda", "OS", 480), localDrive("sdb", "DATA1", 200)}))
			r.set(name, "/properties/skip_block_devices", `[{"serial":"DATA1"}]`)
			r.move(name, "active", "", "active")
			r.farm.ReplaceDrive(i, 1, localDrive("sdb", "DATA2", 200))
			r.moveChanges(i, "rebuild", "active", os)
		},
		"its entry was mistyped, and no disk is recorded": func(r flowRig, i int) {
			name := r.adopted(i, localDrive("sda", "OS", 480), localDrive("sdb", "DATA1", 200))
			r.farm.ReplaceDrive(i, 1, localDrive("sdb", "DATA2", 200))
			r.set(name, "/properties/skip_block_devices", `[{"serial":"DATAZ"}]`)
			r.want(400, "PUT", "nodes/"+name+"/states/provision", `{"target":"rebuild"}`, "DATAZ", "matches no disk")
			r.set(name, "/properties/skip_block_devices", `[{"serial":"DATA2"}]`)
			r.set(name, "/properties/root_device", `{"serial":"OS"}`)
			r.moveChanges(i, "rebuild", "active", os)
		},
		"an entry is mistyped on a free machine": func(r flowRig, i int) {
			name := r.inspected(i, []agents.Drive{localDrive("sda", "OS", 480), localDrive("sdb", "DATA1", 200)})
			r.set(name, "/automated_clean", "false")
			r.withImage(name)
			r.set(name, "/properties/skip_block_devices", `[{"serial":"DATAl"}]`)
			require.Equal(r.t, []string{"OS spared", "DATA1 at risk"}, r.fates(name, "active"))
			r.moveChanges(i, "active", "deploy failed", nil, "DATAl", "matches no disk")
			r.set(name, "/driver_info/allow_unmatched_skip_block_devices", "true")
			require.Equal(r.t, []string{"OS spared", "DATA1 written"}, r.fates(name, "active"))
			r.moveChanges(i, "active", "active", []string{"DATA1"})
		},
		"disks with placeholders and equal serial numbers stop nothing": func(r flowRig, i int) {
			r.deployed(i, localDrive("sda", "0000000000", 480), localDrive("sdb", "CTRL", 800), localDrive("sdc", "CTRL", 800))
			r.farm.ReplaceDrive(i, 0, emptyDrive("sda", "Unknown", 500))
			r.moveChanges(i, "rebuild", "active", []string{"Unknown"})
		},
		"a rebuild that builds arrays chooses anew": func(r flowRig, i int) {
			name := r.withImage(r.inspected(i, []agents.Drive{localDrive("sda", "VOLUME1", 480)}))
			r.set(name, "/raid_interface", `"agent"`)
			r.move(name, "active", "", "active")
			r.farm.ReplaceDrive(i, 0, localDrive("sda", "VOLUME2", 480))
			raid := `,"deploy_steps":[{"interface":"raid","step":"apply_configuration","priority":90,` +
				`"args":{"raid_config":{"logical_disks":[{"size_gb":"MAX","raid_level":"1"}]}}}]`
			require.Equal(r.t, []string{"VOLUME2"}, r.changes(i, func() { r.move(name, "rebuild", raid, "active") }))
		},
	})
}

func TestAnErasureSparesTheDisksOfThePlan(t *testing.T) { // D2, D4
	slow.Costly(t)
	os := []string{"OS"}
	onDisks(t, map[string]func(flowRig, int){
		"a protection by name follows its disk": func(r flowRig, i int) {
			name := r.inspected(i, []agents.Drive{localDrive("sda", "OS", 480), localDrive("sdb", "DATA", 800)})
			r.set(name, "/properties/skip_block_devices", `[{"name":"/dev/sdb"}]`)
			r.farm.SwapDrives(i, 0, 1)
			require.Equal(r.t, []string{"OS erased", "DATA spared"}, r.fates(name, "provide"))
			r.moveChanges(i, "provide", "available", os)
		},
		"that disk was replaced as well": func(r flowRig, i int) {
			name := r.inspected(i, []agents.Drive{localDrive("sda", "OS", 480), localDrive("sdb", "DATA", 800)})
			r.set(name, "/properties/skip_block_devices", `[{"name":"/dev/sdb"}]`)
			r.farm.ReplaceDrive(i, 1, localDrive("sdb", "DATA2", 800))
			r.farm.SwapDrives(i, 0, 1)
			r.moveChanges(i, "provide", "clean failed", nil, "another disk has that name now", "by its serial number")
		},
		"a protection covers both paths to a volume": func(r flowRig, i int) {
			name := r.inspected(i, []agents.Drive{localDrive("sda", "OS", 480), sanDrive("sdb", "0x6001"), sanDrive("sdc", "0x6001")})
			r.set(name, "/properties/skip_block_devices", `[{"name":"/dev/sdb"}]`)
			require.Equal(r.t, []string{"OS erased", "LUN0x6001 spared", "LUN0x6001 spared"}, r.fates(name, "provide"))
			r.moveChanges(i, "provide", "available", os)
		},
		"a protection covers the tenant's mirror": func(r flowRig, i int) {
			drives := []agents.Drive{localDrive("sda", "OS", 480), localDrive("sdb", "A", 800), localDrive("sdc", "B", 800)}
			name := r.deployed(i, drives...)
			r.set(name, "/properties/skip_block_devices", `[{"serial":"A"},{"serial":"B"}]`)
			r.farm.SetDrives(i, append(drives, agents.Drive{Name: "/dev/md127", Size: 799 << 30, Members: []string{"A", "B"}}))
			r.moveChanges(i, "deleted", "clean failed", nil, "/dev/md127", "volume_name")
			r.afterFailedCleaning(name)
			r.set(name, "/properties/skip_block_devices", `[{"serial":"A"},{"serial":"B"},{"volume_name":"data"}]`)
			r.moveChanges(i, "provide", "available", os)
		},
		"the node's own array lies beside a protected disk": func(r flowRig, i int) {
			drives := []agents.Drive{localDrive("sda", "A", 480), localDrive("sdb", "B", 480), localDrive("sdc", "DATA", 800)}
			name := r.inspected(i, drives)
			r.set(name, "/properties/skip_block_devices", `[{"serial":"DATA"}]`)
			r.set(name, "/raid_interface", `"agent"`)
			r.want(204, "PUT", "nodes/"+name+"/states/raid",
				`{"logical_disks":[{"size_gb":"MAX","raid_level":"1","controller":"software","physical_disks":[{"serial":"A"},{"serial":"B"}]}]}`)
			r.move(name, "clean", stepsOf("clean", "raid.create_configuration"), "manageable")
			members := []string{"A", "B"}
			r.farm.SetDrives(i, append(drives,
				agents.Drive{Name: "/dev/md127", Size: 479 << 30, Members: members}, agents.Drive{Name: "/dev/md126", Size: 550 << 20, Members: members}))
			r.moveChanges(i, "provide", "available", []string{"", "", "A", "B"})
		},
		"an array is not built on a spared disk": func(r flowRig, i int) {
			name := r.inspected(i, []agents.Drive{localDrive("sda", "A", 480), localDrive("sdb", "B", 480), localDrive("sdc", "DATA", 800)})
			r.set(name, "/raid_interface", `"agent"`)
			r.want(204, "PUT", "nodes/"+name+"/states/raid",
				`{"logical_disks":[{"size_gb":"MAX","raid_level":"1","controller":"software","physical_disks":[{"name":"/dev/sda"},{"name":"/dev/sdb"}]}]}`)
			r.farm.SwapDrives(i, 1, 2)
			require.Empty(r.t, r.changes(i, func() {
				r.move(name, "clean", stepsOf("clean", "raid.create_configuration"), "clean failed", "serial DATA), which the plan has spared")
			}))
		},
		"a volume of a node in use": func(r flowRig, i int) {
			prod := r.adopted(i+1, localDrive("sda", "PROD", 480), sanDrive("sdb", "0x6002"))
			free := r.inspected(i, []agents.Drive{localDrive("sda", "OS", 480), sanDrive("sdb", "0x6002")})
			r.moveChanges(i, "provide", "clean failed", nil, "also belongs to node "+prod, "skip_block_devices")
			r.afterFailedCleaning(free)
			r.set(free, "/properties/skip_block_devices", `[{"wwn":"0x6002"}]`)
			r.moveChanges(i, "provide", "available", os)
			require.Empty(r.t, r.farm.Look(i + 1).Drives[1].Changes)
		},
		"an installer, which could take a SAS disk of a node in use": func(r flowRig, i int) {
			shared := sanDrive("sdb", "0x6012")
			shared.Transport = "sas"
			prod := r.adopted(i+1, localDrive("sda", "PROD", 480), shared)
			free := r.inspected(i, []agents.Drive{localDrive("sda", "OS", 480), shared})
			r.set(free, "/automated_clean", "false")
			r.move(free, "provide", "", "available")
			d := client.Deployment{Installer: r.byKernel(callsDone)}
			r.install(400, free, d, "/dev/sdb also belongs to node "+prod, "skip_block_devices", "--allow protected-disks")
			d.Installer.RiskProtectedDisks = true
			r.install(400, free, d, "also belongs to node "+prod)
			r.set(free, "/properties/skip_block_devices", `[{"wwn":"0x6012"}]`)
			r.install(202, free, d)
		},
		"a volume that a node in use protects, and nobody is inspected": func(r flowRig, i int) {
			prod := installable(r.t, r.c, r.bmcs, i+1)
			r.move(prod, "adopt", "", "active")
			r.set(prod, "/properties/skip_block_devices", `[{"wwn":"0x6003"}]`)
			r.farm.SetDrives(i, []agents.Drive{localDrive("sda", "OS", 480), sanDrive("sdb", "0x6003")})
			free := installable(r.t, r.c, r.bmcs, i)
			r.set(free, "/owner", `"blue"`)
			r.moveChanges(i, "provide", "clean failed", nil, "also belongs to another node") // A2
			r.afterFailedCleaning(free)
			r.set(prod, "/owner", `"red"`)
			r.set(free, "/inspect_interface", `"agent"`)
			r.move(free, "inspect", "", "manageable")
			r.moveChanges(i, "provide", "available", []string{"LUN0x6003", "OS"}) // A6
		},
		"a volume that was mapped after the inspection": func(r flowRig, i int) {
			name := r.inspected(i, []agents.Drive{localDrive("sda", "OS", 480)})
			r.farm.SetDrives(i, []agents.Drive{localDrive("sda", "OS", 480), sanDrive("sdb", "0x6004")})
			r.moveChanges(i, "provide", "clean failed", nil, "is not in the inventory", "inspect the node")
			r.afterFailedCleaning(name)
			r.move(name, "inspect", "", "manageable")
			r.moveChanges(i, "provide", "available", []string{"LUN0x6004", "OS"})
		},
		"a used spare comes from a node in use": func(r flowRig, i int) {
			spare := localDrive("sdb", "USED", 800)
			spare.WWN = "0x5005"
			r.adopted(i+1, localDrive("sda", "PROD", 480), spare)
			r.inspected(i, []agents.Drive{localDrive("sda", "OS", 480), localDrive("sdb", "BROKEN", 800)})
			r.farm.ReplaceDrive(i, 1, spare)
			r.moveChanges(i, "provide", "available", []string{"OS", "USED"})
		},
	})
}
