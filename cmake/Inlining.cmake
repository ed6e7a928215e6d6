# For hot code that is made of tiny functions: g++ stops inlining those in units as large as ours. Where it inlines more, it
# warns of overflows inside fmt and the standard library that cannot happen.
function(inline_eagerly target)
  target_compile_options(${target} PRIVATE
    "$<$<AND:$<CONFIG:Release>,$<CXX_COMPILER_ID:GNU>>:-O3;-fno-plt;--param=inline-unit-growth=200;-Wno-stringop-overflow;-Wno-array-bounds>")
endfunction()
