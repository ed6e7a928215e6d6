# For hot code made of tiny functions, which g++ stops inlining in translation units as large as ours. With more
# inlining it warns of impossible overflows inside fmt and the standard library, so those warnings are turned off.
function(inline_eagerly target)
  target_compile_options(${target} PRIVATE
    "$<$<AND:$<CONFIG:Release>,$<CXX_COMPILER_ID:GNU>>:-O3;-fno-plt;--param=inline-unit-growth=200;-Wno-stringop-overflow;-Wno-array-bounds>")
endfunction()
