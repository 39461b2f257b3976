// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sim"
)

// emulated is the machine behind a simulated BMC: qemu runs while the BMC has the power on. It has one network card on the tap device
// "guest", two NVMe disks at first, and a CD drive that reads the BMC's virtual medium.
type emulated struct {
	t      *testing.T
	bmc    *sim.BMC
	mac    string
	uefi   bool
	dir    string // disks, the firmware's variables, and the console of each boot
	events sync.WaitGroup

	mu    sync.Mutex // guards the fields below
	parts emulatedParts
	boots int
	stop  context.CancelFunc
	ended chan struct{} // closed when the latest qemu has let go of the disks
}

// emulatedParts is what a test can change for the next boot.
type emulatedParts struct {
	serial     string // of the system
	diskSerial string // each disk adds its number
	order      []int  // the disks by their slots
}

// The agent takes no disk below 4 GiB for the root device, unless it has a hint.
const emulatedDiskBytes = 5 << 30

func newEmulated(t *testing.T, fleet *sim.Fleet, uefi bool) *emulated {
	m := &emulated{t: t, bmc: fleet.BMC(0), mac: fleet.MAC(0), uefi: uefi, dir: t.TempDir(), stop: func() {}, ended: make(chan struct{})}
	close(m.ended)
	m.parts = emulatedParts{serial: "EMULATED1", diskSerial: "disk", order: []int{0, 1}}
	for i := range 2 {
		m.createDisk(i)
	}
	variables, err := os.ReadFile("/usr/share/OVMF/OVMF_VARS_4M.fd")
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(filepath.Join(m.dir, "variables"), variables, 0o600))
	fleet.Attach(m)
	t.Cleanup(func() {
		m.Off(0)
		m.events.Wait()
		if t.Failed() {
			text := m.console()
			t.Logf("the machine's console:\n%s", text[max(0, len(text)-20000):])
		}
	})
	return m
}

func (m *emulated) disk(i int) string { return filepath.Join(m.dir, fmt.Sprint("disk", i)) }

// createDisk makes an empty disk. The machine has it once emulatedParts.order names it.
func (m *emulated) createDisk(i int) {
	require.NoError(m.t, os.WriteFile(m.disk(i), nil, 0o600))
	require.NoError(m.t, os.Truncate(m.disk(i), emulatedDiskBytes))
}

func (m *emulated) consoleFile(boot int) string {
	return filepath.Join(m.dir, fmt.Sprint("console", boot))
}

func (m *emulated) change(edit func(*emulatedParts)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	edit(&m.parts)
}

// booted counts how often the machine has come on.
func (m *emulated) booted() int {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.boots
}

// console is what the machine has printed since it last came on.
func (m *emulated) console() string {
	text, _ := os.ReadFile(m.consoleFile(m.booted()))
	return string(text)
}

// Boot implements sim.Machines.
func (m *emulated) Boot(_ int, device string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.stop()
	m.boots++
	ctx, stop := context.WithCancel(context.Background())
	before, ended, console := m.ended, make(chan struct{}), m.consoleFile(m.boots)
	m.stop, m.ended = stop, ended
	parts := m.parts
	m.events.Go(func() {
		defer close(ended)
		<-before
		qemu := exec.CommandContext(ctx, "qemu-system-x86_64", m.arguments(parts, device, console)...)
		qemu.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
		out, err := qemu.CombinedOutput()
		if ctx.Err() != nil {
			return
		}
		if err != nil {
			m.t.Errorf("qemu: %v\n%s", err, out)
		}
		m.bmc.SetPower(false) // the machine has switched itself off
	})
}

// Off implements sim.Machines.
func (m *emulated) Off(int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.stop()
}

func (m *emulated) arguments(parts emulatedParts, device, console string) []string {
	card, drive := "virtio-net-pci,netdev=n,mac="+m.mac, "ide-cd,drive=cd"
	switch device {
	case "pxe":
		card += ",bootindex=0"
	case "cdrom":
		drive += ",bootindex=0"
	}
	args := strings.Fields("-accel tcg -machine q35 -m 2048 -display none -nodefaults -device virtio-rng-pci -netdev tap,id=n,ifname=guest,script=no,downscript=no")
	args = append(args, "-serial", "file:"+console, "-device", card, "-smbios", "type=1,serial="+parts.serial)
	for _, i := range parts.order {
		args = append(args, "-drive", fmt.Sprintf("if=none,id=d%d,format=raw,discard=unmap,cache=unsafe,file=%s", i, m.disk(i)),
			"-device", fmt.Sprintf("nvme,drive=d%d,serial=%s%d,bootindex=%d", i, parts.diskSerial, i, i+1))
	}
	if url := m.bmc.CD(); url != "" { // read by ranges while the machine runs, as a BMC does
		if strings.HasPrefix(url, "https:") {
			url += ",file.sslverify=off" // most BMCs verify nothing by default
		}
		args = append(args, "-drive", "if=none,id=cd,media=cdrom,format=raw,file.readahead=4M,file="+url, "-device", drive)
	}
	if m.uefi {
		args = append(args, "-drive", "if=pflash,format=raw,readonly=on,file=/usr/share/OVMF/OVMF_CODE_4M.fd",
			"-drive", "if=pflash,format=raw,file="+filepath.Join(m.dir, "variables"))
	}
	return args
}

// leftover is a former tenant's data. It lies in the middle of a disk, where wiping the partition tables does not reach.
const leftover = "a former tenant's data"

func (m *emulated) withDisks(do func(*os.File)) {
	for i := range 2 {
		f, err := os.OpenFile(m.disk(i), os.O_RDWR, 0)
		require.NoError(m.t, err)
		do(f)
		require.NoError(m.t, f.Close())
	}
}

func (m *emulated) soil() {
	m.withDisks(func(f *os.File) {
		_, err := f.WriteAt([]byte(leftover), emulatedDiskBytes/2)
		require.NoError(m.t, err)
	})
}

func (m *emulated) requireErased() {
	m.withDisks(func(f *os.File) {
		found := make([]byte, len(leftover))
		_, err := f.ReadAt(found, emulatedDiskBytes/2)
		require.NoError(m.t, err)
		require.NotEqual(m.t, leftover, string(found), f.Name())
	})
}
