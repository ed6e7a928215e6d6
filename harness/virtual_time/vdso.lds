/* The layout of vdso.cc, stalling_vdso.cc and harness/hosts/injector/clock_vdso.cc: a page of code and one for the dynamic
   section and variables, which can be mapped as they lie in the file. The page with the clock's data follows them. The
   dynamic section has its own page because glibc before version 2.35 writes to it in a library that is preloaded. */
PHDRS {
  text PT_LOAD FLAGS(5) FILEHDR PHDRS;
  data PT_LOAD FLAGS(6);
  dynamic PT_DYNAMIC FLAGS(4);
  stack PT_GNU_STACK FLAGS(6);
}
SECTIONS {
  /* glibc misplaces a vDSO of two segments if it begins at 0. Old kernels linked theirs at this address. */
  . = 0xffffffffff700000;
  HIDDEN(clock_page = . + 8192);
  HIDDEN(kernel_clock_gettime = . + 8184);
  . += SIZEOF_HEADERS;
  .hash : { *(.hash) } :text
  .gnu.hash : { *(.gnu.hash) }
  .dynsym : { *(.dynsym) }
  .dynstr : { *(.dynstr) }
  .gnu.version : { *(.gnu.version) }
  .gnu.version_d : { *(.gnu.version_d) }
  .rela.dyn : { *(.rela*) }
  .text : { *(.rodata*) *(.text*) }
  . = ALIGN(4096);
  .dynamic : { *(.dynamic) } :data :dynamic
  .data : { *(.got*) *(.data*) *(.bss*) } :data
  /DISCARD/ : { *(.note*) *(.eh_frame*) *(.comment) }
}
VERSION {
  LINUX_2.6 { global: __vdso_*; local: *; };
  GLIBC_2.2.5 { global: pthread_mutex_unlock; };
  GLIBCXX_3.4.18 { global: _ZNSt13random_device9_M_getvalEv; };
}
