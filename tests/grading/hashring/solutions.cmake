# Beside the kits, which earn next to nothing, and the solutions, which earn 100.
dsys_style(hashring python 100 --hash sha256)
# With Python's own hash() no two processes agree: all of D is lost, and E and I where they compare.
dsys_solution(hashring python 79 --hash builtin)
