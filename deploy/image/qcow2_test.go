// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"net/http/httptest"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"testing"
	"time"

	"ferrite/internal/testkit/slow"
)

// sampleDisk has random, empty and compressible stretches, and ends in the middle of a cluster.
var sampleDisk = slices.Concat(noise(1, 100<<10), make([]byte, 2<<20), bytes.Repeat([]byte("ferrite "), 20<<10), noise(2, 512))

// qemu runs commands in a folder where "raw" is the sample disk. It returns the file "out", and "raw" as it is afterwards.
func qemu(t *testing.T, commands string) (out, raw []byte) {
	t.Helper()
	slow.Test(t, "it needs qemu-img")
	cmd := exec.Command("sh", "-ec", commands)
	cmd.Dir = t.TempDir()
	must(t, os.WriteFile(cmd.Dir+"/raw", sampleDisk, 0o600))
	if text, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v: %s (make deps installs qemu-img)", commands, err, text)
	}
	out, err := os.ReadFile(cmd.Dir + "/out")
	must(t, err)
	raw, err = os.ReadFile(cmd.Dir + "/raw")
	must(t, err)
	return out, raw
}

const toQCOW2 = "qemu-img convert -O qcow2 raw out "

func TestQCOW2GivesTheSameBytesAsQemuImg(t *testing.T) {
	const writes = "; qemu-io -t unsafe -c 'write -z 0 68k' -c 'write -P 7 1025k 3k' out"
	for name, rest := range map[string]string{
		"plain": "", "version 2": "-o compat=0.10", "deflate": "-c", "zstd": "-c -o compression_type=zstd",
		"small clusters": "-c -o cluster_size=512", "large clusters": "-c -o cluster_size=2M", "preallocated": "-o preallocation=metadata",
		"subclusters": "-o extended_l2=on" + writes, "snapshot": "; qemu-img snapshot -c before out" + writes, "grown": "; qemu-img resize out +1M",
	} {
		t.Run(name, func(t *testing.T) {
			file, raw := qemu(t, toQCOW2+rest+"; qemu-img convert -O raw out raw")
			c, s := newCache(t, Config{}), publish(t, file)
			must(t, c.Check(s))
			img := delivers(t, c, s, raw)
			if used := diskUsage(c.cfg.Dir); used > 150<<10 {
				t.Errorf("the cache holds %d bytes, want little more than the random ones", used)
			}
			plain := httptest.NewRecorder()
			c.Serve(plain, httptest.NewRequest("GET", "/", nil), img)
			if !bytes.Equal(plain.Body.Bytes(), raw) {
				t.Error("a client without gzip got other bytes")
			}
		})
	}
}

func TestUnusableImagesAreRefusedByTheirFirstBytes(t *testing.T) {
	for want, commands := range map[string]string{
		"backing file": "qemu-img create -f qcow2 -b raw -F raw out", "external data file": toQCOW2 + "-o data_file=data",
		"its disk has": "qemu-img create -f qcow2 out 100T", "version 1": "qemu-img create -f qcow out 1M",
		"cut short": toQCOW2 + "; truncate -s 50 out", "cut off": toQCOW2 + "; truncate -s 5000 out",
		"VMDK": "qemu-img create -f vmdk out 1M", "VDI": "qemu-img create -f vdi out 1M", "VHD": "qemu-img create -f vpc out 1M",
		"gzip": "gzip <raw >out", "tar": "tar cf out raw", "web page": "echo '<!DOCTYPE html>' >out", "empty": ": >out",
	} {
		file, _ := qemu(t, commands)
		c, s := newCache(t, Config{}), publish(t, file)
		wantError(t, c.Check(s), s.URL, want)
		_, err := c.Get(t.Context(), s, time.Minute)
		wantError(t, err, s.URL, want)
	}
}

func TestTruncatedQCOW2IsRefused(t *testing.T) {
	for _, options := range []string{"", "-c"} {
		file, _ := qemu(t, toQCOW2+options+"; truncate -s -70000 out")
		c := newCache(t, Config{})
		_, err := c.Get(t.Context(), publish(t, file), time.Minute)
		wantError(t, err, "damaged", "at byte")
		if used := diskUsage(c.cfg.Dir); used != 0 {
			t.Errorf("%d bytes are left", used)
		}
	}
}

// counter accepts 4 MiB.
type counter int64

func (c *counter) Write(p []byte) (int, error) {
	if *c += counter(len(p)); *c > 4<<20 {
		return 0, errors.New("enough")
	}
	return len(p), nil
}

// Any header leads to an error or to a disk of the stated size, without a panic and in bounded memory.
func TestMutatedQCOW2Headers(t *testing.T) {
	file, _ := qemu(t, "truncate -s 16k raw; "+toQCOW2+"-o cluster_size=1k; qemu-img snapshot -c s out")
	random, accepted := rand.New(rand.NewPCG(1, 2)), 0
	const rounds = 1000
	for range rounds {
		mutated := slices.Clone(file)
		for range 1 + random.IntN(3) {
			mutated[random.IntN(128)] = []byte{0, 1, 0xff, byte(random.Uint32())}[random.IntN(4)]
		}
		var written counter
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		size, err := copyQCOW2(t.Context(), &written, bytes.NewReader(mutated), int64(len(mutated)))
		runtime.ReadMemStats(&after)
		if used := after.TotalAlloc - before.TotalAlloc; used > 64<<20 {
			t.Fatalf("header %x took %d bytes of memory", mutated[:128], used)
		}
		if err != nil {
			continue
		}
		accepted++
		if backing := mutated[8:16]; size != int64(written) || !bytes.Equal(backing, make([]byte, 8)) {
			t.Fatalf("header %x was accepted with %d of %d bytes", mutated[:128], written, size)
		}
	}
	if accepted == 0 || accepted == rounds {
		t.Errorf("%d of %d headers were accepted: the mutations test nothing", accepted, rounds)
	}
}
