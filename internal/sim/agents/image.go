// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"bufio"
	"bytes"
	"cmp"
	"compress/gzip"
	"crypto/md5" // old images have such sums
	"crypto/sha256"
	"crypto/sha512"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"io"
	"net/http"
	"strings"
	"time"

	"ferrite/internal/sched/ctxtime"

	"github.com/google/uuid"
)

// imageInfo is what the agent reads of image_info.
type imageInfo struct {
	ID       string   `json:"id"`
	URLs     []string `json:"urls"`
	Format   string   `json:"disk_format"`
	Stream   bool     `json:"stream_raw_images"`
	Type     string   `json:"image_type"`
	Checksum string   `json:"checksum"`
	Algo     string   `json:"os_hash_algo"`
	Value    string   `json:"os_hash_value"`
}

const (
	downloadTries = 10
	downloadPause = 10 * time.Second
	mostDrive     = 64 << 20
)

var (
	errChecksum = errors.New("not the expected content")
	errFatal    = errors.New("the server refuses the request") // with a status below 500, which an agent does not try again
)

func writeImageStep(p *process, f fields) (any, *failure) {
	if wrong := wantImage(f); wrong != "" {
		return nil, &failure{"InvalidCommandParamsError", 400, "Invalid command parameters", wrong}
	}
	text, err := writeImage(p, f)
	if err != nil {
		return nil, err
	}
	return map[string]any{"result": text}, nil
}

// writeImage loads, checks and writes an image, and a config drive behind it.
func writeImage(p *process, f fields) (any, *failure) {
	var info imageInfo
	if err := json.Unmarshal(f["image_info"], &info); err != nil || len(info.URLs) == 0 {
		return nil, &failure{"InvalidCommandParamsError", 400, "Invalid command parameters", "image_info: wanted an image with urls"}
	}
	drive, missing := p.rootDrive(f)
	if missing != nil {
		return nil, missing
	}
	p.m.mu.Lock()
	skip := p.kept[info.ID]
	p.m.mu.Unlock()
	streamed := info.Format == "raw" && info.Stream
	if err := unwritable(info, f["image_info"], streamed); err != nil {
		return nil, err
	}
	if p.refusesMD5 && info.Algo == "" && len(plainSum(info.Checksum)) == 2*md5.Size { // a named algorithm is always accepted
		return nil, stepFailure("deploy", "the checksum is an MD5, which the lookup has disabled")
	}
	if !skip { // an image that the agent has recorded as written is not written again, whatever its URL
		d, err := p.download(info)
		if errors.Is(err, errChecksum) {
			return nil, &failure{"ImageChecksumError", 500, "Error verifying image checksum", err.Error()}
		}
		if errors.Is(err, errFatal) {
			return nil, &failure{"ImageDownloadFatalError", 500, "Error downloading image.", err.Error()}
		}
		if err != nil {
			return nil, &failure{"ImageDownloadError", 500, "Error downloading image.", err.Error()}
		}
		if d.unsafe && info.Format != "raw" {
			return nil, &failure{"InvalidImage", 500, "The provided image is not valid for use", "Security: Image failed safety check"}
		}
		if d.partitioned && info.Format != "raw" { // it is found to be "gpt", a format that qemu-img lacks
			p.writes(func(to *Disk) { *to = Disk{RAID: to.RAID} })
			return nil, &failure{"ImageWriteError", 500, "Error writing image to device.", "qemu-img: Could not open '/tmp/" + info.ID + "': Unknown driver 'gpt'"}
		}
		p.writes(func(to *Disk) { d.RAID = to.RAID; *to = d })
		p.install(drive, "write_image")
		p.m.mu.Lock()
		p.wrote = true
		if !streamed {
			p.kept[info.ID] = true
		}
		p.m.mu.Unlock()
	}
	if err := p.writeDrive(f); err != nil {
		return nil, err
	}
	p.m.mu.Lock()
	defer p.m.mu.Unlock()
	root, device := "", "/dev/md0"
	if drive < len(p.m.drives) {
		device = p.m.drives[drive].Name
	}
	if p.m.disk != nil {
		root = p.m.disk.RootUUID
	}
	return fmt.Sprintf("prepare_image: image (%s) written to device %s root_uuid=%s", info.ID, device, root), nil
}

// writeDrive writes the config drive of a step, if it has one.
func (p *process) writeDrive(f fields) *failure {
	var drive string
	_ = json.Unmarshal(f["configdrive"], &drive) // null = none
	if drive != "" {
		sum, label, err := p.readDrive(drive)
		if err != nil {
			return &failure{"InstanceDeployFailure", 500, "Failed to create config drive on disk /dev/sda", err.Error()}
		}
		p.writes(func(d *Disk) { d.ConfigDrive, d.DriveLabel = sum, label })
	}
	return nil
}

// unwritable returns the errors that a real agent meets only while it writes.
func unwritable(info imageInfo, raw json.RawMessage, streamed bool) *failure {
	if !streamed && strings.Contains(info.ID, "://") {
		return &failure{"ImageDownloadError", 500, "Error downloading image.", "No such file or directory: /tmp/" + info.ID}
	}
	if info.Type != "partition" {
		return nil
	}
	var given fields
	_ = json.Unmarshal(raw, &given) // the caller has parsed it
	for _, key := range []string{"preserve_ephemeral", "root_mb", "swap_mb", "ephemeral_mb", "ephemeral_format"} {
		if _, ok := given[key]; !ok {
			return stepFailure("deploy", "KeyError: '"+key+"'")
		}
	}
	return nil
}

// download tries each URL as a real agent does: from the first byte, ten times.
func (p *process) download(info imageInfo) (Disk, error) {
	d := Disk{Image: info.URLs[0], Type: info.Type, RootUUID: "0x00000000", Checksum: info.Algo + ":" + info.Value}
	if info.Value == "" {
		d.Checksum = "checksum:" + info.Checksum
	}
	d.Type = cmp.Or(d.Type, "whole-disk")
	if d.Type == "partition" {
		d.RootUUID = uuid.NewString()
	}
	if lower := strings.ToLower(d.Image); !strings.HasPrefix(lower, "http://") && !strings.HasPrefix(lower, "https://") { // a real agent's library knows no other
		return d, fmt.Errorf("image %s: no connection adapters were found for it", d.Image)
	}
	if !local(d.Image) {
		return d, nil // assumed valid
	}
	if p.harm(Image) {
		return d, fmt.Errorf("image %s: the connection broke in the middle, %d times", d.Image, downloadTries)
	}
	var err error
	for try := range downloadTries {
		if try > 0 && !ctxtime.Sleep(p.ctx, p.m.farm.cfg.pause(downloadPause)) {
			return d, errors.New("the agent has ended")
		}
		if err = p.check(&d, info); err == nil {
			return d, nil
		}
		if errors.Is(err, errFatal) {
			break
		}
	}
	return d, fmt.Errorf("image %s: %w", d.Image, err)
}

// check reads an image to its end. d.Checked stays false when its sum is of a kind that is not computed here.
func (p *process) check(d *Disk, info imageInfo) error {
	req, err := http.NewRequestWithContext(p.ctx, http.MethodGet, d.Image, nil)
	if err != nil {
		return err
	}
	res, err := p.m.farm.client.Do(req)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	if res.StatusCode >= http.StatusInternalServerError {
		return fmt.Errorf("status %d", res.StatusCode)
	}
	if res.StatusCode != http.StatusOK {
		return fmt.Errorf("status %d: %w", res.StatusCode, errFatal)
	}
	sum, want := summer(info)
	body := bufio.NewReader(p.m.throughLink(res.Body))
	first, _ := body.Peek(512) // an error comes again
	d.partitioned = len(first) == 512 && bytes.HasSuffix(first, []byte{0x55, 0xaa})
	d.unsafe = unsafeQCOW2(first)
	if d.Bytes, err = io.Copy(sum, body); err != nil || want == "" {
		return err
	}
	if got := hex.EncodeToString(sum.Sum(nil)); got != want {
		return fmt.Errorf("%w; image checksum: %s; verification checksum: %s", errChecksum, want, got)
	}
	d.Checked = true
	return nil
}

// summer returns the hash function and the value of an image's checksum; "" = the value is a URL, or of another kind.
func summer(info imageInfo) (hash.Hash, string) {
	algo, value := strings.ToLower(info.Algo), info.Value // a real agent compares sums as text
	if value == "" {
		value = info.Checksum
		algo = map[int]string{32: "md5", 64: "sha256", 128: "sha512"}[len(value)]
	}
	if newHash := map[string]func() hash.Hash{"md5": md5.New, "sha256": sha256.New, "sha512": sha512.New}[algo]; newHash != nil {
		return newHash(), plainSum(value)
	}
	return sha256.New(), ""
}

func plainSum(value string) string {
	if strings.Contains(value, "/") {
		return ""
	}
	return value
}

// readDrive unpacks a config drive: base64 of gzip, or a URL that leads to it. Agents write whatever is inside; label is that of an
// ISO 9660 image, "" = another format.
func (p *process) readDrive(text string) (sum, label string, err error) {
	if strings.HasPrefix(text, "http://") || strings.HasPrefix(text, "https://") {
		if !local(text) {
			return "from " + text, "", nil // assumed valid
		}
		res, err := p.m.farm.client.Get(text)
		if err != nil {
			return "", "", err
		}
		defer res.Body.Close()
		data, err := io.ReadAll(io.LimitReader(res.Body, 2*mostDrive))
		if err == nil && res.StatusCode != http.StatusOK {
			err = fmt.Errorf("its URL answers %d", res.StatusCode)
		}
		if err != nil {
			return "", "", err
		}
		text = string(data)
	}
	packed, err := base64.StdEncoding.DecodeString(strings.Join(strings.Fields(text), ""))
	if err != nil {
		return "", "", errors.New("wanted base64")
	}
	z, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return "", "", errors.New("wanted gzip inside of the base64")
	}
	drive, err := io.ReadAll(io.LimitReader(z, mostDrive+1))
	if err != nil {
		return "", "", fmt.Errorf("unpacking it: %w", err)
	}
	if len(drive) > mostDrive {
		return "", "", fmt.Errorf("it is larger than %d bytes", mostDrive)
	}
	const volume = 16 * 2048
	if len(drive) > volume+2048 && string(drive[volume+1:volume+6]) == "CD001" {
		label = strings.TrimRight(string(drive[volume+40:volume+72]), " \x00")
	}
	s := sha256.Sum256(drive)
	return hex.EncodeToString(s[:]), label, nil
}
