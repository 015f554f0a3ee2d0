;; Shortens a message to 836 bytes with the same CRC-32C. `node tools/assemble-wasm.ts` turns this into crc-fold-code.ts.
;;
;; The CRC's polynomial divides x^209 + x^144 + x^54 + x^39 + x^14 + 1, and so does the 32nd power of that, which has the
;; same terms in steps of four bytes. So a byte may be replaced by zero if it is added (XOR) to those that follow it at the
;; distances 260, 620, 680, 780 and 836. Here each byte collects these from before it, 16 at a time.
;; A load at `$at` with the offsets 576, 216, 156, 56 and 0 has those distances from the offset 836.
(module
  (memory (export "memory") 2 2)

  ;; The message begins at 836 + $at, behind 836 zeros, and has `$folded` + 836 bytes. `$folded` is a multiple of 32.
  ;; Overwrites the message and up to 12 bytes behind it, and writes the result and 12 more bytes to [0, 848).
  (func (export "fold") (param $at i32) (param $folded i32)
    (local $end i32) (local $to i32)
    (local.set $end (i32.add (local.get $at) (local.get $folded)))
    (loop $fold
      (v128.store offset=836 (local.get $at)
        (v128.xor
          (v128.xor
            (v128.xor (v128.load offset=836 (local.get $at)) (v128.load (local.get $at)))
            (v128.xor (v128.load offset=56 (local.get $at)) (v128.load offset=156 (local.get $at))))
          (v128.xor (v128.load offset=216 (local.get $at)) (v128.load offset=576 (local.get $at)))))
      (v128.store offset=852 (local.get $at)
        (v128.xor
          (v128.xor
            (v128.xor (v128.load offset=852 (local.get $at)) (v128.load offset=16 (local.get $at)))
            (v128.xor (v128.load offset=72 (local.get $at)) (v128.load offset=172 (local.get $at))))
          (v128.xor (v128.load offset=232 (local.get $at)) (v128.load offset=592 (local.get $at)))))
      (local.set $at (i32.add (local.get $at) (i32.const 32)))
      (br_if $fold (i32.lt_u (local.get $at) (local.get $end))))

    ;; The last bytes stay in the message, so they must not be added to later ones.
    (loop $rest
      (v128.store (local.get $to)
        (v128.xor
          (v128.xor
            (v128.xor (v128.load offset=836 (local.get $at)) (v128.load (local.get $at)))
            (v128.xor (v128.load offset=56 (local.get $at)) (v128.load offset=156 (local.get $at))))
          (v128.xor (v128.load offset=216 (local.get $at)) (v128.load offset=576 (local.get $at)))))
      (v128.store offset=836 (local.get $at) (v128.const i64x2 0 0))
      (local.set $at (i32.add (local.get $at) (i32.const 16)))
      (local.set $to (i32.add (local.get $to) (i32.const 16)))
      (br_if $rest (i32.lt_u (local.get $to) (i32.const 836))))))
