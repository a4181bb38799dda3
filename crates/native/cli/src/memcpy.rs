//! Short copies for the static Linux program, whose build script has the linker wrap `memcpy`.
//!
//! musl always uses `rep movsq`, which is so slow to start that it costs a busy server 13 to 18 %
//! of its throughput. This is assembly because compiled code may itself call `memcpy`.

/// Copies up to 1 KiB in pieces of 16, 4 or 1 bytes. The last piece may overlap the one before it.
#[unsafe(naked)]
#[unsafe(no_mangle)]
unsafe extern "C" fn __wrap_memcpy(to: *mut u8, from: *const u8, length: usize) -> *mut u8 {
    std::arch::naked_asm!(
        "cmp rdx, 1024; ja {long}",
        "mov rax, rdi",
        "cmp rdx, 16; jae 4f",
        "cmp rdx, 4; jae 3f",
        "2: sub rdx, 1; jb 5f; mov cl, [rsi + rdx]; mov [rdi + rdx], cl; jmp 2b",
        "3: sub rdx, 4; mov ecx, [rsi + rdx]; mov [rdi + rdx], ecx; cmp rdx, 4; ja 3b",
        "mov ecx, [rsi]; mov [rdi], ecx; ret",
        "4: sub rdx, 16; movups xmm0, [rsi + rdx]; movups [rdi + rdx], xmm0; cmp rdx, 16; ja 4b",
        "movups xmm0, [rsi]; movups [rdi], xmm0",
        "5: ret",
        long = sym memmove,
    );
}

unsafe extern "C" {
    fn memmove(to: *mut u8, from: *const u8, length: usize) -> *mut u8;
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn exactly_the_given_bytes_are_copied() {
        let from: Vec<u8> = (1..=251).cycle().take(1100).collect();
        for length in 0..from.len() {
            let mut to = vec![0; length + 34];
            let start = to[17..].as_mut_ptr();
            // SAFETY: both buffers have at least `length` bytes from these addresses.
            assert_eq!(unsafe { __wrap_memcpy(start, from.as_ptr(), length) }, start);
            assert_eq!(to, [&[0; 17], &from[..length], &[0; 17]].concat());
        }
    }
}
