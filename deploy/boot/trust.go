// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package boot

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"crypto/x509"
	"encoding/pem"
	"fmt"
)

// Trust is the additional initrd that holds the agent's certificate authorities.
const Trust Part = "trust"

const (
	// trustPath sorts behind the kernel, the ramdisk and GRUB's files, so these lie at the same offsets on a CD with and without it.
	trustPath = "boot/grub/trust.img"
	trustSize = 512 << 10 // of that file, padded with zeros, which the kernel skips

	bundlePath = "etc/ironic-python-agent/ferrite-ca.pem"
)

// agentConfigFolders are where agents look for further settings. The published ramdisks name the first by --config-dir. An agent that
// is started without that flag, as by Debian's package, reads the second.
var agentConfigFolders = []string{"etc/ironic-python-agent.d", "etc/ironic-python-agent.conf.d"}

// TrustArchive returns an initrd that makes the agent verify servers by these certificates, in place of those of its ramdisk. Without
// certificates it is empty.
//
// The archive is compressed because UEFI kernels join initrds without padding, and accept a plain archive only at a multiple of four bytes.
func TrustArchive(authorities []*x509.Certificate) ([]byte, error) {
	var bundle []byte
	seen := map[string]bool{}
	for _, c := range authorities {
		if !seen[string(c.Raw)] {
			seen[string(c.Raw)] = true
			bundle = append(bundle, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Raw})...)
		}
	}
	var a cpio
	if len(bundle) > 0 {
		a.add("etc", cpioFolder, nil)
		a.add("etc/ironic-python-agent", cpioFolder, nil)
		a.add(bundlePath, cpioFile, bundle)
		for _, folder := range agentConfigFolders {
			a.add(folder, cpioFolder, nil)
			a.add(folder+"/ironic-tls.conf", cpioFile, []byte("[DEFAULT]\ncafile = /"+bundlePath+"\n"))
		}
	}
	a.add("TRAILER!!!", 0, nil)
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, err := w.Write(a)
	if err = cmp.Or(err, w.Close()); err != nil {
		return nil, fmt.Errorf("boot: packing the certificates: %w", err)
	}
	if packed.Len() > trustSize {
		return nil, fmt.Errorf("%d certificates take %d bytes when packed: wanted %d at most", len(seen), packed.Len(), trustSize)
	}
	return packed.Bytes(), nil
}

// cpio is an archive in the format "newc", the only one that Linux unpacks. Its entries belong to root and have no date.
type cpio []byte

const (
	cpioFolder = 0o040755
	cpioFile   = 0o100644
)

func (a *cpio) add(name string, mode int, content []byte) {
	header := []byte("070701")
	// inode, mode, owner, group, links, date, size, two pairs of device numbers, length of the name, checksum
	for _, field := range []int{len(*a) + 1, mode, 0, 0, 1, 0, len(content), 0, 0, 0, 0, len(name) + 1, 0} {
		header = fmt.Appendf(header, "%08x", field)
	}
	for _, piece := range [][]byte{append(header, name+"\x00"...), content} {
		*a = append(*a, piece...)
		*a = append(*a, make([]byte, -len(*a)&3)...)
	}
}

// initrds lists the initrds of a CD for its boot loader.
func (p Params) initrds(separator string) string {
	if p.Trust == nil {
		return "/initrd"
	}
	return "/initrd" + separator + "/" + trustPath
}
