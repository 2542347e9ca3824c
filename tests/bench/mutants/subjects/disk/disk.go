// Package disk keeps JSON records in files that survive power failures. The process exits if a
// system call fails, because the contents of the file are then unknown.
package disk

import (
	"bytes"
	"os"
)

// File is an append-only file of records in the current folder.
type File struct {
	Name   string
	handle *os.File
}

// Read returns the records before the first damaged one, which a power failure has torn. The
// records may not be durable yet, so the caller must pass them to Replace before it acts on them.
func Read[Record any](file *File) []Record {
	var records []Record
	for _, line := range bytes.Split(contents(file.Name), []byte("\n")) {
		var record Record
		if !decode(line, &record) {
			break
		}
		records = append(records, record)
	}
	return records
}

// Append adds a record, which is durable only after Sync. Replace must have been called before.
func (f *File) Append(record any) {
	write(f.handle, encode(record))
}

// Sync makes all appended records durable.
func (f *File) Sync() {
	must(f.handle.Sync())
}

// Replace makes a record the only one in the file, atomically and durably.
func (f *File) Replace(record any) {
	next := open(f.Name+".new", os.O_WRONLY|os.O_CREATE|os.O_TRUNC)
	write(next, encode(record))
	must(next.Sync())
	must(os.Rename(next.Name(), f.Name))
	folder := open(".", os.O_RDONLY)
	defer folder.Close()
	must(folder.Sync())
	defer f.handle.Close()
	f.handle = next
}
