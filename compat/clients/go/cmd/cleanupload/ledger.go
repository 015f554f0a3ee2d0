package main

import (
	"bytes"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// clocks knows which records have expired by the clock of some node.
type clocks struct {
	mutex sync.Mutex
	ahead time.Duration
	// A clock that was ahead has expired the records up to this time, but not those written after it was set right.
	expired time.Time
}

func (c *clocks) setAhead(ahead time.Duration) {
	c.expiredUpTo()
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.ahead = ahead
}

func (c *clocks) expiredUpTo() time.Time {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if upTo := time.Now().Add(min(0, c.ahead-*retention)); upTo.After(c.expired) {
		c.expired = upTo
	}
	return c.expired
}

type written struct {
	key   string
	value []byte
	at    time.Time
}

// ledger is what was written to a partition, by offset.
type ledger struct {
	partition    int32
	clocks       *clocks
	acknowledged atomic.Int64 // the offset after the last acknowledged record
	mutex        sync.Mutex
	records      []written
	newest       map[string]int64 // the last offset of each key
}

func (l *ledger) add(r *kgo.Record) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.newest[string(r.Key)] = int64(len(l.records))
	l.records = append(l.records, written{string(r.Key), r.Value, r.Timestamp})
}

// wrongIn names the first record that a replica has wrongly, or lacks though nothing allows to delete it.
func (l *ledger) wrongIn(held holding) string {
	expired := l.clocks.expiredUpTo()
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if held.end > int64(len(l.records)) {
		return fmt.Sprintf("it ends at offset %d, but only %d records were sent", held.end, len(l.records))
	}
	for at, record := range l.records[:held.end] {
		offset := int64(at)
		found, isThere := held.records[offset]
		// Retention moves the start of the log; only compaction leaves gaps behind it.
		hasExpired := *retention > 0 && offset < held.start && !record.at.After(expired)
		isObsolete := *compacted && (l.newest[record.key] > offset || record.value == nil)
		switch {
		case isThere && (string(found.Key) != record.key || !bytes.Equal(found.Value, record.value)):
			return fmt.Sprintf("offset %d holds %s=%s, not %s=%s", offset, found.Key, found.Value, record.key, record.value)
		case !isThere && !hasExpired && !isObsolete:
			return fmt.Sprintf("offset %d with key %s is missing at an age of %v; the log starts at %d", offset, record.key,
				time.Since(record.at).Round(time.Millisecond), held.start)
		}
	}
	return ""
}

// leftIn names a record that a replica still has to delete, if nothing more is written. A value whose tombstone is gone
// stays for good, and so is found here.
func (l *ledger) leftIn(held holding) string {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if held.end < int64(len(l.records)) {
		return fmt.Sprintf("ends at offset %d of %d", held.end, len(l.records))
	}
	for offset, record := range held.records {
		if *retention > 0 {
			return fmt.Sprintf("has %d records from offset %d on", len(held.records), held.start)
		}
		if newest := l.newest[string(record.Key)]; newest > offset {
			return fmt.Sprintf("has key %s at offset %d, which offset %d replaces", record.Key, offset, newest)
		}
	}
	return ""
}
