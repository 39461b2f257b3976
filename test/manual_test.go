// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// ramdiskHeading begins the part of FIRST-RACK.md that needs a real agent.
const ramdiskHeading = "\n## 5. The ramdisk\n"

var shellBlock = regexp.MustCompile("(?ms)^```sh\n(.*?)^```")

func manualPage(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile("../" + name)
	require.NoError(t, err)
	return string(text)
}

// privateSubnet returns the first three bytes of a loopback network that no other test has, so that default ports are free there.
func privateSubnet(t *testing.T) string {
	t.Helper()
	n := freePort(t, "tcp")
	return fmt.Sprintf("127.%d.%d.", n>>8, n&255)
}

// followManual runs the sh blocks of a page in one shell, in a new folder that holds the files, and returns the output. edits are
// pairs of old and new text. Every command must succeed.
func followManual(t *testing.T, page string, files map[string]string, edits ...string) string {
	t.Helper()
	root := t.TempDir()
	source, err := filepath.Abs("..")
	require.NoError(t, err)
	program, err := filepath.Abs(binary)
	require.NoError(t, err)
	for _, dir := range []string{"bin", "etc/ferrite"} {
		require.NoError(t, os.MkdirAll(filepath.Join(root, dir), 0o700))
	}
	require.NoError(t, os.Symlink(program, filepath.Join(root, "bin/ferrite")))
	for name, text := range files {
		require.NoError(t, os.WriteFile(filepath.Join(root, name), []byte(text), 0o600))
	}
	local := strings.NewReplacer(append(edits, "/etc/ferrite", root+"/etc/ferrite", "/var/lib", root+"/var/lib", " -g ferrite", "", "/path/of/the/clone", source)...)
	script := manualPage(t, "test/testdata/manual.sh")
	for _, block := range shellBlock.FindAllStringSubmatch(page, -1) {
		script += local.Replace(block[1])
	}

	ctx, cancel := context.WithTimeout(t.Context(), 10*patience)
	defer cancel()
	output, err := os.Create(filepath.Join(root, "output")) // a pipe would stay open while servers run
	require.NoError(t, err)
	defer output.Close()
	shell := exec.CommandContext(ctx, "bash", "-c", script+"\nkill $(jobs -p) 2>/dev/null || true; wait")
	shell.Dir, shell.Stdout, shell.Stderr, shell.SysProcAttr = root, output, output, &syscall.SysProcAttr{Setpgid: true}
	shell.Env = append(shell.Environ(), "ROOT="+root, "SOURCE="+source, "TMPDIR="+t.TempDir(), "FERRITE_CONFIG=", "PATH="+root+"/bin:"+os.Getenv("PATH"))
	require.NoError(t, shell.Start())
	failure := shell.Wait()
	if failure != nil {
		_ = syscall.Kill(-shell.Process.Pid, syscall.SIGKILL)
	}
	text, err := os.ReadFile(output.Name())
	require.NoError(t, err)
	require.NoError(t, failure, "%s", text)
	return string(text)
}

// TestManualReadmeAndTour follows the pages that promise to work in the default demo, in a reader's order.
func TestManualReadmeAndTour(t *testing.T) {
	t.Parallel()
	readme := manualPage(t, "README.md")
	assert.LessOrEqual(t, strings.Count(readme, "\n"), 110)
	if os.Getenv("MANUAL") == "" {
		t.Skip("make manual runs this: the full demo needs a quiet machine")
	}
	address := func() string { return fmt.Sprint("127.0.0.1:", freePort(t, "tcp")) }
	api, control, bmcPort := address(), address(), fmt.Sprint(freePort(t, "udp"))
	start := fmt.Sprintf("DEMO_FLAGS='--api-listen %s --nats-listen %s --sim-control %s --sim-listen 0.0.0.0:%s' make run\nexport FERRITE_API=http://%[1]s", api, address(), control, bmcPort)
	tour, _, _ := strings.Cut(manualPage(t, "docs/guides/DEMO.md"), "\n## Test without hardware\n")
	pages := readme + tour + "\n```sh\n" + manualPage(t, "test/testdata/demo.sh") + "```\n"
	for _, name := range []string{"LIFE.md", "REPAIRS.md"} {
		pages += manualPage(t, "docs/guides/"+name)
	}
	const retire = "\n## Retire a rack\n"
	pages = strings.Replace(pages, retire, "\n```sh\n"+manualPage(t, "test/testdata/reinstall.sh")+"```"+retire, 1)
	pages = strings.Replace(pages, "--expect-in-use 8", "--expect-in-use 10", 1) // the two scripts have deployed r07n09 and r07n11
	pages += "```sh\nferrite node erasures r07n09\nferrite node show r07n01 || echo the rack is gone\n```"
	// These check what REPAIRS.md only says: a protected node keeps its system, the address follows the card, and the disk outlives the board.
	const (
		protect       = "ferrite node set r07n01 protected=true"
		tryUndeploy   = "ferrite node undeploy r07n01 || echo the undeploy was refused"
		secondBoard   = "echo password > pw"
		useFirstBoard = "ferrite node power on r07n01 --wait\nferrite node power off r07n01 --wait\nferrite node timeline r07n01 -o json"
		replaceCard   = "ferrite node enroll --update card.csv"
		giveAddress   = "ferrite node set r07n01 ip=192.0.2.1/24 gateway=192.0.2.254"
		bringBack     = "ferrite node maintenance off r07n01 --reason 'fan 3, ticket 4711'"
		checkRepaired = "ferrite node show r07n01 -o json | tr -d ' \\n'\nferrite node rebuild r07n01 --wait"
	)
	out := followManual(t, pages, nil,
		"make run", start, "127.0.0.1:6385", api, "127.0.0.1:6231", control, "6230", bmcPort, "http://127.0.0.1:6386/images", "${IMAGE%/*}",
		protect, protect+"\n"+tryUndeploy, replaceCard, giveAddress+"\n"+replaceCard, bringBack, bringBack+"\n"+checkRepaired,
		secondBoard, useFirstBoard+"\n"+secondBoard)
	for _, want := range []string{
		"power on: r[01-02]n[01-20]", "power on: spare", "active: r07n[05-08]", "rebooted: r07n[01-08]", "ssh 192.0.2.9", "G800", "applied: r05n19",
		"active: r08n[06-08]", "\nactive\n", "active: r11n[01-03]", "active: r08n02", "available: r08n02",
		"power off: r07n01", "accepted: r07n01", `r07n01: mac: "52:54:7f:01:00:79" -> "52:54:00:07:01:01"`, "power on: r07n01",
		"r07n01 is protected", "the undeploy was refused", "active: r07n01",
		"spared   /dev/sdb", "active: r07n11", "active: r07n02", "manageable: r07n[01-20]", "deleted: r07n[01-20]", "the rack is gone",
	} {
		assert.Contains(t, out, want)
	}
	assert.Regexp(t, `SPARE120-1.* replaces the one with`, out)
	assert.Regexp(t, `"ethernet_mac_address":"52:54:00:07:01:01".*"ip_address":"192.0.2.1".*"gateway":"192.0.2.254"`, out)
}

func TestManualAutomate(t *testing.T) {
	if os.Getenv("MANUAL") == "" {
		t.Skip("make manual runs this: it needs OpenTofu and the provider")
	}

	page := manualPage(t, "docs/guides/AUTOMATE.md")
	mainFile := regexp.MustCompile("(?s)```hcl\n(.*?)```").FindStringSubmatch(page)[1]
	page += "```sh\necho $(jq '.nodes | length' deployed.json) deployed\ngrep -m1 -o Idempotency-Key api.ts\n```"

	api := fmt.Sprint("127.0.0.1:", freePort(t, "tcp"))
	out := followManual(t, page, map[string]string{"main.tf": mainFile, "go.mod": "module mine\ngo 1.26.0\n", "mine.go": "package mine\nimport _ \"ferrite/client\"\n"},
		"export FERRITE_API", "DEMO_FLAGS='--api-listen "+api+"' make run\nexport FERRITE_API",
		"127.0.0.1:6385", api,
		"tofu init", "HOME=$PROVIDER_HOME tofu init",
		// One machine refuses, so that the script has a failure to name.
		`run_job '{"selector": "r07*`, "ferrite node maintenance on r07n20\n"+`run_job '{"selector": "r07*`)

	for _, printed := range regexp.MustCompile("```text\n(.*\n)```").FindAllStringSubmatch(page, -1) {
		assert.Contains(t, out, printed[1])
	}
	for _, want := range []string{
		"r07n20 maintenance\n", "16 deployed", `"name":"r01n02","maintenance":true`, "provision: failed",
		"Resources: 3 destroyed", "|--r07n01", `["127.1.0.1`, "Idempotency-Key",
	} {
		assert.Contains(t, out, want)
	}
}

func TestManualAPIFunctionLeavesAConductorThatFallsSilent(t *testing.T) {
	t.Parallel()
	var frozen, abandoned atomic.Bool
	silent := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/readyz" && !frozen.Load() {
			return
		}
		frozen.Store(true)
		select {
		case <-r.Context().Done():
			abandoned.CompareAndSwap(false, r.URL.Path != "/readyz")
		case <-time.After(time.Minute): // less than the function's own limit
		}
	}))
	t.Cleanup(silent.Close)
	slow := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/readyz" {
			time.Sleep(8 * time.Second) // longer than the function bears silence
			fmt.Fprint(w, "answered")
		}
	}))
	t.Cleanup(slow.Close)

	function := regexp.MustCompile(`(?ms)^api\(\) \(.*?^\)\n`).FindString(manualPage(t, "docs/guides/AUTOMATE.md"))
	out := followManual(t, "```sh\n"+function+"FERRITE_API="+silent.URL+","+slow.URL+"\napi GET /v1/nodes\n```", nil)
	assert.Contains(t, out, "answered")
	assert.True(t, abandoned.Load())
}

func TestManualFirstRack(t *testing.T) {
	t.Parallel()
	page, _, found := strings.Cut(manualPage(t, "docs/guides/FIRST-RACK.md"), ramdiskHeading)
	require.True(t, found)
	page += "```sh\nferrite console r07n03 --enable\n```\n"
	page += "```sh\nexport FERRITE_API_USER=ann FERRITE_API_PASSWORD=secret\nferrite node power on r07n02 --wait\nferrite backup denied || echo ann is no admin\n```"
	bmcs := newFarm(t, 200)
	spreadsheet := "\uFEFFHall 2;;;\r\nName;BMC;BMC Port;MAC\r\n"
	for i := range 200 {
		spreadsheet += fmt.Sprintf("r%02dn%02d;%s;%d;52-54-00-07-00-%02X\r\n", 7+i/40, 1+i%40, bmcs.address(i), bmcs.port, i)
	}
	out := followManual(t, page, map[string]string{"pw": "password\n", "rack.csv": spreadsheet}, "10.0.0.", privateSubnet(t))
	for _, want := range []string{"manageable: r[07-11]n[01-40]", "200 nodes, 200 ports", "console enabled: r07n03", "ann is no admin"} {
		assert.Contains(t, out, want)
	}
	assert.Empty(t, bmcs.commands(0), "the page promises to switch nothing")
	assert.Equal(t, "on", bmcs.get(1)["power"])
}

func TestManualRehearsal(t *testing.T) {
	t.Parallel()
	_, commands, found := strings.Cut(manualPage(t, "test/manual/testdata/scenarios/rehearsal.sh"), "\ncd /shared\n")
	require.True(t, found)
	out := followManual(t, "```sh\n"+commands+"```\n", nil,
		"ferrite node enroll", "despite_elections ferrite node enroll", "ferrite backup", "despite_elections ferrite backup",
		"ferrite node power on 'r01", "despite_elections ferrite node power on 'r01",
		" --tls-cert-lifetime 1m", "", "until grep 'certificate renewed'", "until true", // package manual waits for the renewal
		"ferrite cluster members >members 2>&1\nfails grep 'renew it' members c3.log\n", "",
		"127.0.0.", privateSubnet(t), "6230", fmt.Sprint(freePort(t, "udp")))
	assert.Contains(t, out, "restored 200 nodes")
	assert.Regexp(t, `on, manageable +41 +r01n\[01-40\],r05n40\n`, out)
}
