// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package registry

import (
	"cmp"
	"context"
	_ "crypto/sha256" // digests need their hashes to be linked
	_ "crypto/sha512"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/opencontainers/go-digest"
	spec "github.com/opencontainers/image-spec/specs-go/v1"
)

const (
	resolveTimeout = 15 * time.Second
	maxManifest    = 4 << 20 // bytes; registries accept no larger ones
	maxCandidates  = 16      // manifests of an index that are read

	dockerManifest = "application/vnd.docker.distribution.manifest.v2+json"
	dockerList     = "application/vnd.docker.distribution.manifest.list.v2+json"
	dockerConfig   = "application/vnd.docker.container.image.v1+json"
	diskType       = "disktype" // the annotation that Podman's machine images have introduced
)

// ErrContainer says that a URL names a container and no disk image.
var ErrContainer = errors.New("it is a container and no disk image: deploy it with deploy interface bootc")

// Wanted chooses among the entries of an index.
type Wanted struct {
	Arch string // the node's cpu_arch; "" = unknown
	Raw  bool   // a raw image is preferred to qcow2
}

// Disk is a disk image in a repository.
type Disk struct {
	Manifest, Layer string // digests, as ALGORITHM:HEX with sha256 or sha512
	Size            int64  // of the layer
}

// document is an index or a manifest.
type document struct {
	spec.Manifest
	Manifests []spec.Descriptor `json:"manifests"`

	digest digest.Digest
}

// Resolve finds the disk image that a tag or a digest names now.
func (c *Client) Resolve(ctx context.Context, r Ref, w Wanted) (Disk, error) {
	select {
	case result := <-c.lookups.DoChan(fmt.Sprintf("%q %q %q %t", r.URL, r.Secret, w.Arch, w.Raw), func() (any, error) {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), resolveTimeout) // others wait for it too
		defer cancel()
		return c.resolve(ctx, r, w)
	}):
		disk, _ := result.Val.(Disk)
		return disk, result.Err
	case <-ctx.Done():
		return Disk{}, temporary{fmt.Errorf("its registry has not answered: %w", ctx.Err())}
	}
}

func (c *Client) resolve(ctx context.Context, r Ref, w Wanted) (Disk, error) {
	s, err := c.session(ctx, r)
	if err != nil {
		return Disk{}, err
	}
	top, err := s.read(ctx, s.ref.ReferenceOrDefault())
	if err != nil {
		return Disk{}, err
	}
	if len(top.Manifests) == 0 {
		return top.disk(top.Annotations[diskType] != "")
	}
	entries := w.candidates(top.Manifests)
	if len(entries) == 0 {
		return Disk{}, fmt.Errorf("its index has no entry for cpu_arch %.40q with disktype raw, applehv, qcow2, qemu or none: it has %.300s", w.Arch, summary(top.Manifests))
	}
	var unfit error
	for _, entry := range entries[:min(len(entries), maxCandidates)] {
		if entry.Digest.Validate() != nil {
			return Disk{}, errors.New("its index has an entry without a valid digest")
		}
		m, err := s.read(ctx, entry.Digest.String())
		if err != nil {
			return Disk{}, err
		}
		disk, err := m.disk(cmp.Or(entry.Annotations[diskType], m.Annotations[diskType]) != "")
		switch {
		case errors.Is(err, ErrContainer):
			return disk, err
		case err != nil:
			unfit = cmp.Or(unfit, err)
		case w.Arch == "" && slices.ContainsFunc(entries, func(other spec.Descriptor) bool { return architecture(other) != architecture(entry) }):
			return Disk{}, fmt.Errorf("its index has %.300s: set cpu_arch in the node's properties to choose one", summary(entries))
		default:
			return disk, nil
		}
	}
	return Disk{}, unfit
}

// read fetches an index or a manifest, and verifies it if it is named by a digest.
func (s *session) read(ctx context.Context, name string) (d document, err error) {
	accept := strings.Join([]string{spec.MediaTypeImageIndex, spec.MediaTypeImageManifest, dockerList, dockerManifest}, ", ")
	res, err := s.get(ctx, "manifests/"+name, http.Header{"Accept": {accept}})
	if err != nil {
		return d, err
	}
	defer res.Body.Close()
	text, err := io.ReadAll(io.LimitReader(res.Body, maxManifest+1))
	switch {
	case err != nil:
		return d, temporary{fmt.Errorf("its manifest broke off: %w", err)}
	case len(text) > maxManifest:
		return d, fmt.Errorf("its manifest has more than %d MiB", maxManifest>>20)
	}
	d.digest = digest.FromBytes(text)
	if want, err := digest.Parse(name); err == nil {
		if d.digest = want.Algorithm().FromBytes(text); d.digest != want {
			return d, fmt.Errorf("its registry has sent a manifest with digest %s: wanted %s", d.digest, want)
		}
	}
	if json.Unmarshal(text, &d) != nil || d.SchemaVersion != 2 {
		return d, errors.New("its server has sent neither an OCI manifest nor an index")
	}
	return d, nil
}

// disk returns the only layer of an artifact. typed says that an annotation declares a disk image.
func (d document) disk(typed bool) (Disk, error) {
	if config := d.Config.MediaType; !typed && d.ArtifactType == "" && (config == spec.MediaTypeImageConfig || config == dockerConfig) {
		return Disk{}, ErrContainer
	}
	if len(d.Layers) != 1 {
		return Disk{}, fmt.Errorf("its manifest has %d layers: wanted one, the disk image", len(d.Layers))
	}
	layer := d.Layers[0]
	if layer.Digest.Validate() != nil || layer.Digest.Algorithm() == digest.SHA384 || layer.Size <= 0 {
		return Disk{}, errors.New("its layer is empty, or has no SHA-256 or SHA-512 digest")
	}
	return Disk{Manifest: d.digest.String(), Layer: layer.Digest.String(), Size: layer.Size}, nil
}

// candidates returns the entries of an index that suit a machine, in Ironic's order of preference.
func (w Wanted) candidates(index []spec.Descriptor) []spec.Descriptor {
	order := []string{"qcow2", "qemu", "raw", "applehv", ""}
	if w.Raw {
		order = []string{"raw", "applehv", "qcow2", "qemu", ""}
	}
	rank := func(d spec.Descriptor) int { return slices.Index(order, d.Annotations[diskType]) }
	fit := slices.DeleteFunc(slices.Clone(index), func(d spec.Descriptor) bool {
		arch := architecture(d)
		return rank(d) < 0 || arch == "unknown" || arch != "" && w.Arch != "" && arch != linuxName(w.Arch) // "unknown" marks a build's attestation
	})
	slices.SortStableFunc(fit, func(a, b spec.Descriptor) int { return rank(a) - rank(b) })
	return fit
}

func architecture(d spec.Descriptor) string {
	if d.Platform == nil {
		return ""
	}
	return linuxName(d.Platform.Architecture)
}

func linuxName(arch string) string {
	return cmp.Or(map[string]string{"amd64": "x86_64", "arm64": "aarch64"}[arch], arch)
}

// summary lists the first entries of an index for an error.
func summary(index []spec.Descriptor) string {
	var all []string
	for _, d := range index[:min(len(index), maxCandidates)] {
		all = append(all, fmt.Sprintf("%.40q", strings.TrimSpace(architecture(d)+" "+d.Annotations[diskType])))
	}
	return strings.Join(all, ", ")
}
