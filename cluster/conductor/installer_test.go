// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/deploy/boot"
	"ferrite/internal/sim"
	"ferrite/internal/sim/agents"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

const (
	callsDone    = "%post\ncurl __FERRITE_DONE_URL__\n%end\n"
	callsStarted = "%pre\ncurl __FERRITE_STARTED_URL__\n%end\n"
	// takesASecond lets the conductor act between the installer's start and its end.
	takesASecond = "%post\nsleep 50\n%end\n"
	rootPassword = "rootpw hush-hush\n"
)

// installerRig is a flowRig without a deploy ramdisk, and with a vendor's ISO image.
type installerRig struct {
	flowRig
	iso string
}

func newInstallerRig(t *testing.T, machines int, change func(*Config)) installerRig {
	folder := t.TempDir()
	r := newFlowRig(t, machines, func(c *Config) {
		c.Direct.Kernel, c.Direct.Ramdisk, c.Boot.Folders = "", "", []string{folder}
		c.Policy.InstallerSettle, c.Redfish.Pause = 1500*time.Millisecond, 10*time.Millisecond
		if change != nil {
			change(c)
		}
	})
	return installerRig{r, vendorISO(t, folder)}
}

// vendorISO returns the URL of an ISO image whose installer runs from the CD.
func vendorISO(t *testing.T, folder string) string {
	part := func(name string, content []byte) string {
		require.NoError(t, os.WriteFile(filepath.Join(folder, name), content, 0o600))
		return filepath.Join(folder, name)
	}
	template := filepath.Join(folder, "template")
	grub, err := os.ReadFile("/usr/lib/grub/x86_64-efi/monolithic/gcdx64.efi")
	require.NoError(t, err)
	require.NoError(t, boot.Template{Kernel: part("kernel", []byte("k")), Ramdisk: part("initrd", []byte("i")), Bootloader: part("loader", grub)}.Build(template, t.TempDir()))
	built, err := os.ReadFile(template)
	require.NoError(t, err)
	cd, err := boot.OpenISO(strings.NewReader(string(built)), int64(len(built)), boot.Params{Append: "inst.stage2=cdrom"}, nil)
	require.NoError(t, err)
	iso, err := io.ReadAll(cd)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(folder+"/vendor.iso", iso, 0o600))
	return "file://" + folder + "/vendor.iso"
}

func (r flowRig) byKernel(kickstart string) *client.Installer {
	return &client.Installer{Kernel: r.url, Initrd: r.url, Arguments: "inst.ks=__FERRITE_ANSWER_URL__", AnswerFile: []byte(rootPassword + kickstart)}
}

func (r installerRig) byISO(kickstart string) *client.Installer {
	return &client.Installer{ISO: r.iso, AnswerName: "ks.cfg", AnswerFile: []byte(rootPassword + kickstart)}
}

func (r flowRig) install(status int, name string, d client.Deployment, parts ...string) {
	r.t.Helper()
	body, err := json.Marshal(d)
	require.NoError(r.t, err)
	r.want(status, "POST", "x/nodes/"+name+"/deploy", string(body), parts...)
}

func (r flowRig) free(i int) string {
	name := installable(r.t, r.c, r.bmcs, i)
	r.move(name, "provide", "", "available")
	return name
}

// installedOnce checks the end of a successful installation.
func (r flowRig) installedOnce(i int, name string) {
	r.t.Helper()
	r.settles(name, "active", `"power_state":"power on"`, `"stage":"finished"`)
	r.runs(i, agents.System)
	device, persistent := r.bmcs.BMC(i).BootDevice()
	require.Equal(r.t, []any{1, "disk", true, ""}, []any{r.farm.Look(i).Installs, device, persistent, r.bmcs.BMC(i).USB()})
}

// restarted waits for the machine's second boot to end, and checks that it has erased nothing.
func (r flowRig) restarted(i int, state agents.State) {
	r.t.Helper()
	testwait.Until(r.t, "the second boot", func() bool {
		l := r.farm.Look(i)
		return l.Installs > 1 || l.Boots > 1 && l.State == state && (state != agents.Installer || l.Note != "")
	})
	require.Equal(r.t, 1, r.farm.Look(i).Installs)
}

func TestAnInstallerBootsOnce(t *testing.T) {
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		rig := newInstallerRig(t, 12, nil)
		bmcs, oneDrive := simtest.Redfish(t, rig.bmcs, "dell"), simtest.Redfish(t, rig.bmcs, "supermicro")
		withCD := func(r flowRig, bmcs *simredfish.Server, i int) string {
			name := r.redfishNode(bmcs, i, `,"boot_interface":"redfish-virtual-media","deploy_interface":"direct"`)
			r.move(name, "provide", "", "available")
			return name
		}
		rig.together(map[string]func(flowRig){
			"from the network, to a reboot": func(r flowRig) {
				name := r.free(0)
				require.NoError(r.t, r.farm.SetFault(0, agents.FixedOrder))
				r.install(202, name, client.Deployment{Installer: r.byKernel("reboot\n" + callsDone + callsDone)})
				r.installedOnce(0, name)
				require.Equal(r.t, 2, r.farm.Look(0).Boots, "the conductor has switched the installed system")
				r.install(200, name, client.Deployment{Installer: r.byKernel("reboot\n" + callsDone + callsDone)}, `"unchanged":true`)
				r.install(400, name, client.Deployment{Installer: r.byKernel(callsDone)}, "differs in answer_file;")
				r.want(400, "PUT", "nodes/"+name+"/states/provision", `{"target":"rebuild"}`)
				r.move(name, "deleted", "", "available", `"power_state":"power off"`)
				require.NotContains(r.t, r.want(200, "GET", "nodes/"+name, ""), "installer")
			},
			"a reboot without the call, and a retry": func(r flowRig) {
				name := r.free(1)
				require.NoError(r.t, r.farm.SetFault(1, agents.FixedOrder))
				again := r.byKernel("poweroff\n" + callsDone)
				r.install(202, name, client.Deployment{Installer: r.byKernel("reboot\n# __FERRITE_DONE_URL__\n")})
				r.restarted(1, agents.System)
				r.settles(name, "wait call-back", `"step":"run_installer"`)
				r.move(name, "abort", "", "deploy failed", `"power_state":"power off"`)
				r.want(400, "PUT", "nodes/"+name+"/states/provision", `{"target":"active"}`)
				r.install(400, name, client.Deployment{Installer: again}, "--reinstall")
				again.Reinstall = true
				r.install(202, name, client.Deployment{Installer: again})
				r.settles(name, "active")
				require.Equal(r.t, 2, r.farm.Look(1).Installs)
			},
			"a power-off that the request names": func(r flowRig) {
				name, installer := r.free(2), r.byKernel("poweroff\n")
				installer.UntilPowerOff = true
				r.install(202, name, client.Deployment{Installer: installer})
				r.installedOnce(2, name)
			},
			"a power-off that it does not name": func(r flowRig) {
				name := r.free(3)
				r.install(202, name, client.Deployment{Installer: r.byKernel("poweroff\n# __FERRITE_DONE_URL__\n")})
				testwait.Until(r.t, "the power-off", func() bool { return r.farm.Look(3).Installs == 1 && r.farm.Look(3).State == agents.Off })
				time.Sleep(time.Second) // for four readings, if any were made
				r.settles(name, "wait call-back", `"stage":"running"`)
			},
			"a failure": func(r flowRig) {
				name := r.free(4)
				r.install(202, name, client.Deployment{Installer: r.byKernel("%pre\ncurl __FERRITE_FAILED_URL__?reason=no+disk%1b\n%end\n" + callsDone)})
				r.settles(name, "deploy failed", `the installer reports a failure: no disk "`)
			},
			"an ISO image, which is needed after the call": func(r flowRig) {
				name := withCD(r, bmcs, 5)
				r.install(202, name, client.Deployment{Installer: rig.byISO("poweroff\n" + callsDone)}, "STARTED_URL")
				r.installedOnce(5, name)
				require.Empty(r.t, r.bmcs.BMC(5).CD())
			},
			"an ISO image, and a BMC that keeps a one-time boot device": func(r flowRig) {
				name := withCD(r, bmcs, 6)
				require.NoError(r.t, r.bmcs.BMC(6).SetFault(sim.KeepsBoot))
				r.install(202, name, client.Deployment{Installer: rig.byISO("reboot\n# __FERRITE_DONE_URL__\n%post\nsleep 200\n%end\n")})
				r.restarted(6, agents.System)
				r.move(name, "deleted", "", "available")
				require.Empty(r.t, r.bmcs.BMC(6).CD()+r.bmcs.BMC(6).USB())
			},
			"an ISO image, and firmware that boots it regardless": func(r flowRig) {
				name := withCD(r, bmcs, 7)
				require.NoError(r.t, r.farm.SetFault(7, agents.FixedOrder))
				r.install(202, name, client.Deployment{Installer: rig.byISO("reboot\n# __FERRITE_DONE_URL__\n" + callsStarted)})
				r.restarted(7, agents.Installer)
				require.Contains(r.t, r.farm.Look(7).Note, "waits for a person")
				require.NotContains(r.t, r.want(200, "GET", "nodes/"+name+"/vmedia", ""), strings.Split(r.bmcs.BMC(7).USB(), "/")[4])
			},
			"a CD that stays inserted": func(r flowRig) {
				name := withCD(r, bmcs, 8)
				require.NoError(r.t, r.farm.SetFault(8, agents.FixedOrder))
				require.NoError(r.t, bmcs.BMC(8).SetFault(simredfish.KeepsCD))
				r.install(202, name, client.Deployment{Installer: rig.byISO("poweroff\n" + callsDone)})
				r.installedOnce(8, name)
				status, _ := get(r.t, r.bmcs.BMC(8).CD())
				require.Equal(r.t, http.StatusNotFound, status)
			},
			"a kernel on a CD": func(r flowRig) {
				name := withCD(r, oneDrive, 9)
				require.NoError(r.t, r.farm.SetFault(9, agents.FixedOrder))
				r.install(202, name, client.Deployment{Installer: r.byKernel("reboot\n# __FERRITE_DONE_URL__\n")})
				r.restarted(9, agents.System)
			},
			"a BMC without a drive for the answers": func(r flowRig) {
				name := withCD(r, oneDrive, 10)
				r.install(202, name, client.Deployment{Installer: rig.byISO(callsDone)})
				r.settles(name, "deploy failed", "no virtual USB drive")
				require.Zero(r.t, r.farm.Look(10).Boots)
			},
			"a job": func(r flowRig) {
				name := r.free(11)
				body, _ := json.Marshal(client.Deployment{Installer: r.byKernel("poweroff\n" + takesASecond + callsDone)})
				job := fmt.Sprintf(`{"selector":"name=%s","verb":"provision","target":"active","args":{"deployment":%s}}`, name, body)
				r.want(200, "POST", "x/plan", job, "may erase all disks", `"destroys_data":true`)
				r.want(202, "POST", "x/bulk", job)
				r.installedOnce(11, name)
			},
		})
	})
}

// The installer works on until the test lets it end, and the conductor would wait an hour for that, so the abort always comes in between.
func TestAnInstallationThatIsAbortedAfterItsCallCanBeStarted(t *testing.T) {
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		aborted := make(chan struct{})
		lastStep := newServer(t, http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
			select {
			case <-aborted:
			case <-t.Context().Done():
			}
		}))
		t.Cleanup(lastStep.Close)
		r := newFlowRig(t, 1, func(c *Config) { c.Policy.InstallerSettle = time.Hour })
		name := r.free(0)
		r.install(202, name, client.Deployment{Installer: r.byKernel(callsDone + "%post\ncurl " + lastStep.URL + "\n%end\npoweroff\n")})
		testwait.Until(t, "the wait for the installer's end", func() bool { // The node has the same state while it waits for the call.
			n, _ := r.c.store.Node(field(r.want(200, "GET", "nodes/"+name, ""), "uuid"))
			return n.Paused != nil && n.Paused.Waits == node.WaitInstallerEnd
		})
		r.settles(name, "wait call-back", `"stage":"finished"`)
		r.move(name, "abort", "", "deploy failed")
		require.Equal(t, agents.Installer, r.farm.Look(0).State, "the abort has stopped the installer")
		close(aborted)
		testwait.Until(t, "the power-off", func() bool { return r.farm.Look(0).State == agents.Off })
		r.move(name, "active", "", "active")
		r.installedOnce(0, name)
	})
}

var installURL = regexp.MustCompile(`http://\S+/install/\S+`)

// The test is the machine here, so that it can repeat each request.
func TestAnInstallationsURLsAreSecretAndEndWithIt(t *testing.T) {
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		var log lines
		r := newInstallerRig(t, 1, func(c *Config) {
			c.Logger = slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelDebug}))
		})
		name, mac := r.free(0), "52:54:00:00:09:09"
		_, port := ask(t, r.c, "GET", "/v1/ports?node="+name, "")
		r.want(200, "PATCH", "ports/"+regexp.MustCompile(`[0-9a-f-]{36}`).FindString(port), fmt.Sprintf(`[{"op":"replace","path":"/address","value":%q}]`, mac))
		fetch := func(want int, url string) string {
			t.Helper()
			status, text := get(t, url)
			require.Equal(t, want, status, "%s: %s", url, text)
			return text
		}
		const answers = "__FERRITE_HOSTNAME__ __FERRITE_IP__/__FERRITE_PREFIX__ __FERRITE_GATEWAY__\r\n\xff${x} %y% {{z}} __FERRITE_DONE_URL__\r\n"
		installer := r.byKernel(answers + strings.Repeat("# a long file\n", 5000))
		installer.Kernel = strings.Replace(r.url, "://", "://ann:hush-hush@", 1)
		r.install(202, name, client.Deployment{Installer: installer, Hostname: "{name}.example", IP: "192.0.2.7/24", Gateway: "192.0.2.1"})
		r.settles(name, "wait call-back")
		r.want(404, "GET", "lookup?addresses="+mac, "")

		script := fetch(200, r.c.bootURL+"/boot/mac/"+mac)
		urls := installURL.FindAllString(script, -1)
		kernel, answerURL, initrd := urls[0], urls[1], urls[2]
		require.Equal(t, script, fetch(200, r.c.bootURL+"/boot/mac/"+mac), "firmware may ask twice")
		for range 2 {
			fetch(200, kernel)
			fetch(200, initrd)
			require.Equal(t, boot.FromDisk, fetch(200, r.c.bootURL+"/boot/mac/"+mac))
		}
		fetch(404, strings.TrimSuffix(kernel, "kernel")+"answers")
		file := fetch(200, answerURL)
		done := installURL.FindString(file)
		require.True(t, strings.HasPrefix(file, rootPassword+"m0.example 192.0.2.7/24 192.0.2.1\r\n\xff${x} %y% {{z}} "+done+"\r\n#"), "%.300q", file)
		require.Equal(t, file, fetch(200, answerURL+"/user-data"))
		require.Empty(t, fetch(200, answerURL+"/meta-data"))
		fetch(404, initrd)

		shown := r.want(200, "GET", "nodes/"+name, "")
		n, _ := r.c.store.Node(field(shown, "uuid"))
		fetch(200, done)
		fetch(404, answerURL)
		r.settles(name, "active")
		fetch(200, done)
		for _, path := range []string{"nodes/m0", "nodes/m0/history", "x/nodes/m0/timeline"} {
			shown += r.want(200, "GET", path, "")
		}
		in, _ := n.Installation()
		for _, secret := range []string{"hush-hush", in.Secret, strings.Split(answerURL, "/")[4], strings.Split(done, "/")[4]} {
			require.NotContains(t, shown, secret)
			require.Zero(t, log.count(secret))
		}
		r.move(name, "deleted", "", "available")
		fetch(404, done)
	})
}

func TestAnInstallationOutlivesItsConductorButWaitsForTheUpgrade(t *testing.T) {
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		cs := several(t, 3, func(_ int, c *Config) {
			c.Boot.Listen, c.IPMI.MinCommandInterval = "127.0.0.1:0", 10*time.Millisecond
			c.Policy.AutomatedClean, c.Policy.InstallerSettle = false, 100*time.Millisecond
		})
		agree(t, cs...)
		r := flowRig{t: t, c: cs[0]}
		r.url, _ = image(t)
		r.bmcs, r.farm = ramdisks(t, cs[0], 1, nil)
		name := r.free(0)
		deployment := client.Deployment{Installer: r.byKernel("# __FERRITE_DONE_URL__\n")}

		require.NoError(t, register(t.Context(), cs[0].store, member{Hostname: "stopped"}))
		r.install(400, name, deployment, "conductor stopped could take the node over")
		require.NoError(t, register(t.Context(), cs[0].store, member{Hostname: "stopped", Group: "elsewhere"}))
		r.install(202, name, deployment)
		r.settles(name, "wait call-back")
		testwait.Until(t, "the installer's end", func() bool { return strings.Contains(r.farm.Look(0).Note, "finished") })

		n, _ := cs[0].store.Node(field(r.want(200, "GET", "nodes/"+name, ""), "uuid"))
		in, _ := n.Installation()
		owner := slices.IndexFunc(cs, func(c *Conductor) bool { return c.cfg.Name == n.Owner.Name })
		stop(t, cs[owner])
		r.c = cs[(owner+1)%3]
		_, script := get(t, r.c.bootURL+"/boot/mac/"+r.bmcs.MAC(0))
		require.NotContains(t, script, "kernel")
		done := "/install/" + boot.Sign([]byte(in.Secret), "done", time.Now().Add(time.Hour)) + "/" + n.UUID + "/done"
		status, text := get(t, r.c.bootURL+done)
		require.Equal(t, http.StatusOK, status, text)
		r.settles(name, "active")
		require.Equal(t, []int{1, 1}, []int{r.farm.Look(0).Installs, r.farm.Look(0).Boots})
	})
}
